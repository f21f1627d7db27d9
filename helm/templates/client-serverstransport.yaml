{{- if include "raftdb.hasTraefikTransport" . }}
# Traefik connects to the addresses of the pods, so it needs a name from their certificate as well as the CA.
apiVersion: traefik.io/v1alpha1
kind: ServersTransport
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .)) }}
spec:
  serverName: {{ include "raftdb.clientHost" . | quote }}
  # Traefik deprecates this field in favor of rootCAs, which its earlier versions lack.
  rootCAsSecrets:
    - {{ include "raftdb.tlsSecret" . | quote }}
{{- end }}
