{{- $pod := include "raftdb.jobMetadata" (dict "root" . "labels" "raftdb.testLabels") | fromYaml }}
{{- /* The pod stays until the next test, because Helm 3 reads `--logs` after it has deleted hooks. */}}
{{- $hook := merge (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation") (default dict $pod.annotations) }}
# `helm test`: writes a key through the service for clients, reads it back, and deletes it.
apiVersion: v1
kind: Pod
{{ include "raftdb.metadata" (dict "root" . "name" (printf "%s-test" (include "raftdb.fullname" .)) "labels" $pod.labels "annotations" $hook) }}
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
