{{- if include "raftdb.isGuarded" . }}
{{- $name := include "raftdb.fullname" . }}
{{- include "raftdb.checkHook" (list . "batch/v1" "Job" (printf "%s-guard" $name)) }}
{{- $plan := dict "name" $name "domain" (include "raftdb.peersHost" .) "target" (include "raftdb.release" . | fromJson) }}
{{- $_ := set $plan "allowHttp" (eq (include "raftdb.steadyScheme" .) "http") }}
{{- $_ = set $plan "recovery" (default "" .Values.recovery) }}
{{- $readiness := .Values.probes.readiness }}
{{- $settleSeconds := add .Values.termination.preStopSeconds (mul $readiness.periodSeconds $readiness.failureThreshold) }}
{{- $_ = set $plan "settleMs" (mul 1000 $settleSeconds) }}
{{- /* Where `lookup` works, raftdb.checkStorage has seen the StatefulSet itself, or that it was deleted for a resize. */}}
{{- $deployed := dig "data" "release.json" "{}" (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-members" $name)) | fromJson }}
{{- $_ = set $plan "approvedStorage" (default "" $deployed.storage) }}
{{- $_ = set $plan "assumesSecure" (and (eq (toString .Values.secure) "auto") (empty (include "raftdb.deployedPod" .))) }}
{{- $hook := include "raftdb.jobHook" "pre" | fromYaml }}
# Runs before anything is applied: refuses a change that would cost the quorum, and removes members before their pods stop.
# Whatever the release creates may be missing at this point, so every reference is optional.
apiVersion: batch/v1
kind: Job
{{ include "raftdb.metadata" (dict "root" . "name" (printf "%s-guard" $name) "component" "guard" "annotations" $hook) }}
spec:
  backoffLimit: 0
  # A guard whose image arrives late must not remove members after Helm has given up.
  activeDeadlineSeconds: {{ add 240 (mul 3 $settleSeconds) }}
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "raftdb.jobMetadata" (dict "root" . "labels" "raftdb.testLabels") | nindent 6 }}
    spec:
      {{- include "raftdb.jobPod" . | nindent 6 }}
      {{- if not .Values.serviceAccount.create }}
      serviceAccountName: {{ include "raftdb.serviceAccountName" . | quote }}
      {{- end }}
      # An image that cannot be pulled or started never reaches a node.
      initContainers:
        - name: image
          image: {{ include "raftdb.image" . | quote }}
          args: [--version]
          {{- include "raftdb.jobContainer" . | nindent 10 }}
      containers:
        - name: guard
          image: {{ include "raftdb.jobImage" . | quote }}
          command: [raftctl, prepare-rollout]
          args:
            - --deployed=/etc/raftdb
            - {{ printf "--plan=%s" (toJson $plan) | quote }}
          {{- include "raftdb.jobContainer" . | nindent 10 }}
          {{- with trim (print (include "raftdb.trustEnvironment" .) (include "raftdb.tokenEnvironment" (dict "root" . "optional" true))) }}
          env:
            {{- . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: deployed
              mountPath: /etc/raftdb
              readOnly: true
            {{- with trim (include "raftdb.trustMount" .) }}
            {{- . | nindent 12 }}
            {{- end }}
      volumes:
        - name: deployed
          configMap:
            name: {{ $name }}-members
            optional: true
        {{- with trim (include "raftdb.trustVolume" (dict "root" . "optional" true)) }}
        {{- . | nindent 8 }}
        {{- end }}
{{- end }}
