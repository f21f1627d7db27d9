{{- $annotations := dict }}
{{- if .Values.secure }}
{{- /* Argo CD compares no hooks, so without this it would not sync a change of `access` or `prefixLimits`. */}}
{{- $_ := set $annotations "checksum/access" (print (include "raftdb.accessTokens" .) (include "raftdb.prefixLimits" .) | sha256sum) }}
{{- end }}
# The nodes reread the member count and a recovery ticket while they run. The guard reads release.json.
apiVersion: v1
kind: ConfigMap
{{ include "raftdb.metadata" (dict "root" . "name" (printf "%s-members" (include "raftdb.fullname" .)) "annotations" $annotations) }}
data:
  members: {{ include "raftdb.memberCount" . | quote }}
  release.json: {{ include "raftdb.release" . | quote }}
  {{- with .Values.recovery }}
  members.recovery: {{ . | quote }}
  {{- end }}
