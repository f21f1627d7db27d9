secure: false
tls:
  certificate:
    enabled: true
    issuerName: internal-ca
    issuerKind: ClusterIssuer
metrics:
  serviceMonitor:
    enabled: true
backup:
  enabled: true
networkPolicy:
  httpFrom:
    - namespaceSelector: {}
