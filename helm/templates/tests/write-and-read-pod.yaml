# `helm test`: writes a key through the service for clients, reads it back, and deletes it.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "raftdb.fullname" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  {{- $metadata := include "raftdb.jobMetadata" (dict "root" . "labels" "raftdb.testLabels") | fromYaml }}
  labels:
    {{- merge $metadata.labels (include "raftdb.labels" . | fromYaml) | toYaml | nindent 4 }}
  annotations:
    helm.sh/hook: test
    # The pod stays until the next test, because Helm 3 reads `--logs` after it has deleted hooks.
    helm.sh/hook-delete-policy: before-hook-creation
    {{- with $metadata.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "raftdb.jobPod" . | nindent 2 }}
  containers:
    - name: test
      image: {{ include "raftdb.jobImage" . | quote }}
      command: [sh, -ec]
      args:
        - |
          raftctl status --wait 4m
          raftctl put helm-test "$POD_UID"
          raftctl get helm-test --level consistent | grep -Fx "$POD_UID"
          raftctl del helm-test
          echo 'a key was written, read back and deleted'
      {{- include "raftdb.jobContainer" . | nindent 6 }}
      env:
        - name: POD_UID
          valueFrom:
            fieldRef:
              fieldPath: metadata.uid
        - name: RAFTDB_ENDPOINTS
          value: {{ include "raftdb.clientUrl" . }}
        {{- with trim (include "raftdb.trustEnvironment" .) }}
        {{- . | nindent 8 }}
        {{- end }}
        {{- with trim (include "raftdb.tokenEnvironment" (dict "root" .)) }}
        {{- . | nindent 8 }}
        {{- end }}
      {{- with trim (include "raftdb.trustMount" .) }}
      volumeMounts:
        {{- . | nindent 8 }}
      {{- end }}
  {{- with trim (include "raftdb.trustVolume" (dict "root" .)) }}
  volumes:
    {{- . | nindent 4 }}
  {{- end }}
