{{/* The pod template of the nodes. It does not depend on replicaCount, so scaling restarts no pod. */}}
{{- define "raftdb.nodePod" -}}
{{- $host := include "raftdb.peersHost" . -}}
{{- $configFile := .Values.configFile -}}
metadata:
  labels:
    {{- with .Values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- with .Values.commonLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "raftdb.selectorLabels" . | nindent 4 }}
  annotations:
    kubectl.kubernetes.io/default-container: raftdb
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  serviceAccountName: {{ include "raftdb.serviceAccountName" . | quote }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ .Values.termination.gracePeriodSeconds }}
  securityContext:
    {{- include "raftdb.podSecurityContext" . | nindent 4 }}
  {{- include "raftdb.scheduling" . | nindent 2 }}
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.extraInitContainers }}
  initContainers:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: raftdb
      image: {{ include "raftdb.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args:
        - --id=$(POD_NAME)
        - --haddr=$(POD_NAME).{{ $host }}:{{ .Values.ports.http }}
        - --raddr=$(POD_NAME).{{ $host }}:{{ .Values.ports.raft }}
        - {{ printf "--http-bind=%s" .Values.bindAddress | quote }}
        - {{ printf "--raft-bind=%s" .Values.bindAddress | quote }}
        - --join={{ $host }}:{{ .Values.ports.http }}
        - --bootstrap-expect=$(MEMBER_COUNT)
        - --members-file=/etc/raftdb/members
        - --shutdown-timeout-ms={{ mul 1000 (int .Values.termination.shutdownSeconds) }}
        - --log-format=json
        {{- if include "raftdb.tlsSecret" . }}
        - --tls-dir=/etc/raftdb-tls
        - --tls-mode={{ .Values.tls.mode }}
        - --peer-tls-mode={{ .Values.tls.mode }}
        # The authority may sign the certificates of others too: those are no members.
        - --peer-tls-names=*.{{ $host }}
        {{- end }}
        {{- if eq .Values.storage.kind "postgres" }}
        - --storage=postgres
        {{- end }}
        {{- if include "raftdb.tokenSecret" . }}
        - --root-token-file=/etc/raftdb-tokens/root-token
        {{- end }}
        {{- if .Values.encryption.existingSecret }}
        - --encryption-key-file=/etc/raftdb-keys/keys
        {{- end }}
        {{- range $name, $value := include "raftdb.settings" . | fromYaml }}
        - {{ printf "--%s=%s" $name (include "raftdb.plain" $value) | quote }}
        {{- end }}
        {{- with .Values.extraArgs }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if eq .Values.storage.kind "sqlite" }}
        - /var/lib/raftdb/data
        {{- end }}
      env:
        {{- include "raftdb.environment" . | nindent 8 }}
      {{- with .Values.extraEnvFrom }}
      envFrom:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      ports:
        - name: http
          containerPort: {{ .Values.ports.http }}
        - name: raft
          containerPort: {{ .Values.ports.raft }}
      {{- include "raftdb.probes" . | nindent 6 }}
      lifecycle:
        preStop:
          # Services take the pod off their lists before its ports close.
          sleep:
            seconds: {{ .Values.termination.preStopSeconds }}
      {{- /* Without a request, Kubernetes takes the limit. */}}
      {{- $resources := deepCopy .Values.resources }}
      {{- if and $resources.requests (not $resources.requests.memory) }}
      {{- $_ := unset $resources.requests "memory" }}
      {{- end }}
      resources:
        {{- toYaml $resources | nindent 8 }}
      {{- /* Earlier versions drop the field, which GitOps tools would report as drift. */}}
      {{- if semverCompare ">=1.33.0-0" .Capabilities.KubeVersion.Version }}
      # A node derives its quota and buffers from the memory limit at startup.
      resizePolicy:
        - resourceName: memory
          restartPolicy: RestartContainer
      {{- end }}
      securityContext:
        {{- include "raftdb.securityContext" . | nindent 8 }}
      volumeMounts:
        - name: members
          mountPath: /etc/raftdb
          readOnly: true
        - name: tmp
          mountPath: /tmp
        {{- with trim (include "raftdb.trustMount" .) }}
        {{- . | nindent 8 }}
        {{- end }}
        {{- if include "raftdb.tokenSecret" . }}
        - name: tokens
          mountPath: /etc/raftdb-tokens
          readOnly: true
        {{- end }}
        {{- if .Values.encryption.existingSecret }}
        - name: encryption-keys
          mountPath: /etc/raftdb-keys
          readOnly: true
        {{- end }}
        {{- if eq .Values.storage.kind "sqlite" }}
        - name: data
          mountPath: /var/lib/raftdb
        {{- end }}
        {{- if $configFile.existingSecret }}
        - name: config-file
          mountPath: /etc/raftdb-config
          readOnly: true
        {{- end }}
        {{- if .Values.secure }}
        {{- include "raftdb.kubernetesMount" . | nindent 8 }}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- with .Values.extraContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  volumes:
    # The whole ConfigMap, so that a change of it comes through: what is mounted by subPath stays as it was.
    - name: members
      configMap:
        name: {{ include "raftdb.fullname" . }}-members
    - name: tmp
      emptyDir: {}
    {{- with include "raftdb.tlsSecret" . }}
    # The whole secret: a renewed certificate comes through, and the nodes take it over.
    - name: tls
      secret:
        secretName: {{ . | quote }}
        # 0440 in octal digits.
        defaultMode: 288
    {{- end }}
    {{- with include "raftdb.tokenSecret" . }}
    - name: tokens
      secret:
        secretName: {{ . | quote }}
        defaultMode: 288
        # The secret may hold tokens for others too.
        items:
          - key: {{ $.Values.tokens.rootKey | quote }}
            path: root-token
    {{- end }}
    {{- with .Values.encryption.existingSecret }}
    - name: encryption-keys
      secret:
        secretName: {{ quote . }}
        defaultMode: 288
        items:
          - key: keys
            path: keys
    {{- end }}
    {{- with $configFile.existingSecret }}
    - name: config-file
      secret:
        secretName: {{ quote . }}
        defaultMode: 288
        items:
          - key: {{ default "raftdb.env" $configFile.key | quote }}
            path: raftdb.env
    {{- end }}
    {{- if .Values.secure }}
    {{- include "raftdb.kubernetesVolume" . | nindent 4 }}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
