# The values that a release of chart 0.1.0 has stored: `helm upgrade --reuse-values` gives these to a later chart.
replicaCount: 3
allowEvenReplicas: false
memberCount: 0
image:
  repository: raftdb
  tag: ''
  digest: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []
nameOverride: ''
fullnameOverride: ''
clusterDomain: cluster.local
bindAddress: 0.0.0.0
ports:
  http: 8091
  raft: 8089
settings: {}
storage:
  kind: sqlite
  size: 8Gi
  storageClassName: ''
  accessModes:
    - ReadWriteOnce
  annotations: {}
  whenScaled: Retain
  whenDeleted: Retain
postgres:
  existingSecret: ''
  urlKey: url
  passwordKey: ''
resources:
  requests:
    cpu: 250m
    memory: 512Mi
  limits:
    memory: 1Gi
heapPercent: 70
nodeOptions: ''
probes:
  startup:
    periodSeconds: 2
    failureThreshold: 60
    timeoutSeconds: 2
  liveness:
    periodSeconds: 10
    failureThreshold: 6
    timeoutSeconds: 5
  readiness:
    periodSeconds: 5
    failureThreshold: 2
    timeoutSeconds: 2
termination:
  preStopSeconds: 5
  shutdownSeconds: 20
  gracePeriodSeconds: 45
service:
  type: ClusterIP
  port: 8091
  annotations: {}
staleService:
  enabled: true
  annotations: {}
ingress:
  enabled: false
  className: ''
  annotations: {}
  hosts: []
  tls: []
podDisruptionBudget:
  enabled: true
networkPolicy:
  enabled: true
  httpFrom: []
metrics:
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
  rules:
    enabled: false
    labels: {}
    forSeconds: 300
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: '1'
podAntiAffinity: soft
spreadOverZones: true
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ''
commonLabels: {}
podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
serviceAccount:
  create: true
  name: ''
  annotations: {}
extraEnv: []
extraEnvFrom: []
extraArgs: []
extraVolumes: []
extraVolumeMounts: []
