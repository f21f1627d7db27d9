{{- include "raftdb.check" . }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .) "component" "node") }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "raftdb.peersName" . | quote }}
  # Empty nodes bootstrap the cluster together, so none can wait for another to be ready.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # Without this block, Kubernetes recreates a deleted pod from the old template until the rollout reaches it.
    rollingUpdate:
      partition: 0
  selector:
    matchLabels:
      {{- include "raftdb.selectorLabels" . | nindent 6 }}
  {{- if eq .Values.storage.kind "sqlite" }}
  persistentVolumeClaimRetentionPolicy:
    whenScaled: {{ .Values.storage.whenScaled }}
    whenDeleted: {{ .Values.storage.whenDeleted }}
  volumeClaimTemplates:
    {{- include "raftdb.claimTemplates" . | nindent 4 }}
  {{- end }}
  template:
    {{- include "raftdb.nodePod" . | nindent 4 }}
