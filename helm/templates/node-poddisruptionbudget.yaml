{{- if .Values.podDisruptionBudget.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .)) }}
spec:
  # Unlike maxUnavailable, this holds however many pods the StatefulSet has after a failed upgrade or `kubectl scale`.
  minAvailable: {{ include "raftdb.minAvailable" . }}
  # A node that is not ready can still be one of the majority: it may go only where enough others are ready.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      {{- include "raftdb.selectorLabels" . | nindent 6 }}
{{- end }}
