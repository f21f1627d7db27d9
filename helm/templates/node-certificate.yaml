{{- if .Values.tls.certificate.enabled }}
{{- include "raftdb.checkCertificateSecret" . }}
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .)) }}
spec:
  secretName: {{ include "raftdb.tlsSecret" . | quote }}
  issuerRef:
    name: {{ .Values.tls.certificate.issuerName | quote }}
    kind: {{ .Values.tls.certificate.issuerKind }}
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
  # The nodes serve and dial with one certificate.
  usages: [digital signature, server auth, client auth]
  dnsNames:
    {{- include "raftdb.certificateHosts" . | fromJsonArray | toYaml | nindent 4 }}
{{- end }}
