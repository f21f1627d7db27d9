secure: false
tls:
  existingSecret: raftdb-tls
metrics:
  serviceMonitor:
    enabled: true
ingress:
  enabled: true
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 16m
  hosts:
    - host: raftdb.example.com
