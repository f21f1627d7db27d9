# Tokens, and everything that asks the nodes: with the root token, one of its own, or none.
secure: false
tls:
  mode: accept
tokens:
  existingSecret: raftdb-tokens
  rootKey: root
backup:
  enabled: true
  tokenSecret: backup-token
metrics:
  serviceMonitor:
    enabled: true
ingress:
  enabled: true
  hosts:
    - host: kv.example.com
