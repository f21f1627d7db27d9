# Backups to an S3-compatible server with a private CA, and their alert.
backup:
  enabled: true
  serviceAccountName: backups
  alertAfterHours: 7
  s3:
    url: s3://backups/raftdb/
    endpoint: https://s3.example.com
    region: eu-central-1
    existingSecret: raftdb-s3
    caSecret: s3-ca
metrics:
  rules:
    enabled: true
jobs:
  podLabels:
    sidecar.istio.io/inject: 'false'
  podAnnotations:
    linkerd.io/inject: disabled
