{{- with .Values.backup }}
{{- if .enabled }}
{{- $s3 := .s3 }}
{{- $wave := include "raftdb.afterAccess" $ | fromYaml }}
apiVersion: batch/v1
kind: CronJob
{{ include "raftdb.metadata" (dict "root" $ "name" (printf "%s-backup" (include "raftdb.fullname" $)) "component" "backup" "annotations" $wave) }}
spec:
  schedule: {{ .schedule | quote }}
  timeZone: {{ .timeZone | quote }}
  {{- if or .suspend $.Values.restoring }}
  suspend: true
  {{- end }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # A job that hangs would block all later ones.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          {{- include "raftdb.jobMetadata" (dict "root" $ "labels" "raftdb.backupLabels") | nindent 10 }}
        spec:
          {{- include "raftdb.jobPod" $ | nindent 10 }}
          {{- with .serviceAccountName }}
          serviceAccountName: {{ . | quote }}
          {{- end }}
          containers:
            - name: backup
              image: {{ include "raftdb.jobImage" $ | quote }}
              command: [sh, -ec]
              args:
                - |
                  {{- $.Files.Get "files/backup-job.sh" | trim | nindent 18 }}
                - backup-job
                {{- /* An image that cannot encrypt refuses a flag. It would ignore a variable, and write a plain backup. */}}
                {{- range .recipients }}
                {{- range splitList "\n" (include "raftdb.recipientKeys" .) }}
                - {{ printf "--recipient=%s" . | quote }}
                {{- end }}
                {{- end }}
              {{- include "raftdb.jobContainer" $ | nindent 14 }}
              {{- with $s3.existingSecret }}
              envFrom:
                - secretRef:
                    name: {{ . | quote }}
              {{- end }}
              env:
                - name: RAFTDB_ENDPOINTS
                  {{- if $.Values.restoring }}
                  value: {{ include "raftdb.memberUrls" (list $ (include "raftdb.steadyScheme" $)) }}
                  {{- else }}
                  value: {{ include "raftdb.steadyScheme" $ }}://{{ include "raftdb.clientAddress" $ }}
                  {{- end }}
                {{- if eq (include "raftdb.steadyScheme" $) "https" }}
                {{- include "raftdb.trustEnvironment" $ | trim | nindent 16 }}
                {{- end }}
                {{- with trim (include "raftdb.tokenEnvironment" (dict "root" $ "own" .)) }}
                {{- . | nindent 16 }}
                {{- end }}
                - name: BACKUPS
                  value: {{ default "/backups" $s3.url | trimSuffix "/" | quote }}
                - name: KEEP
                  value: {{ .keep | quote }}
                - name: JOB_UID
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.labels['batch.kubernetes.io/controller-uid']
                {{- if .identitySecret }}
                - name: IDENTITY_FILE
                  value: /etc/raftdb-identity/identity
                {{- end }}
                {{- with $s3.endpoint }}
                - name: AWS_ENDPOINT_URL_S3
                  value: {{ . | quote }}
                {{- end }}
                {{- with $s3.region }}
                - name: AWS_REGION
                  value: {{ . | quote }}
                {{- end }}
                {{- if $s3.existingSecret }}
                # An incomplete secret must fail instead of falling back to the role of the machine.
                - name: AWS_EC2_METADATA_DISABLED
                  value: 'true'
                {{- end }}
                {{- if $s3.caSecret }}
                - name: AWS_CA_BUNDLE
                  value: /etc/raftdb-s3/ca.crt
                {{- end }}
          {{- $mounts := include "raftdb.trustMount" $ | fromYamlArray | default list }}
          {{- $volumes := include "raftdb.trustVolume" (dict "root" $) | fromYamlArray | default list }}
          {{- if not $s3.url }}
          {{- $claim := default (printf "%s-backups" (include "raftdb.fullname" $)) .existingClaim }}
          {{- $mounts = append $mounts (dict "name" "backups" "mountPath" "/backups") }}
          {{- $volumes = append $volumes (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" $claim)) }}
          {{- end }}
          {{- with $s3.caSecret }}
          {{- $mounts = append $mounts (dict "name" "s3-ca" "mountPath" "/etc/raftdb-s3" "readOnly" true) }}
          {{- $volumes = append $volumes (dict "name" "s3-ca" "secret" (dict "secretName" . "items" (list (dict "key" "ca.crt" "path" "ca.crt")))) }}
          {{- end }}
          {{- with .identitySecret }}
          {{- $mounts = append $mounts (dict "name" "identity" "mountPath" "/etc/raftdb-identity" "readOnly" true) }}
          {{- $volumes = append $volumes (dict "name" "identity" "secret" (dict "secretName" . "optional" true)) }}
          {{- end }}
          {{- /* raftctl buffers a backup there if the storage is too slow for a stream. */}}
          {{- $mounts = append $mounts (dict "name" "tmp" "mountPath" "/tmp") }}
          {{- $volumes = append $volumes (dict "name" "tmp" "emptyDir" (dict)) }}
              volumeMounts:
                {{- toYaml $mounts | nindent 16 }}
          volumes:
            {{- toYaml $volumes | nindent 12 }}
{{- end }}
{{- end }}
