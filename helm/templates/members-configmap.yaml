# The nodes reread the member count and a recovery ticket while they run. The guard reads release.json.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "raftdb.fullname" . }}-members
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "raftdb.labels" . | nindent 4 }}
data:
  members: {{ include "raftdb.memberCount" . | quote }}
  release.json: {{ include "raftdb.release" . | quote }}
  {{- with .Values.recovery }}
  members.recovery: {{ . | quote }}
  {{- end }}
