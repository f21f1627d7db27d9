# Clients from outside, through an Ingress that asks who they are.
secure: false
ingress:
  enabled: true
  className: nginx
  annotations:
    nginx.ingress.kubernetes.io/auth-url: https://auth.example.com/verify
  hosts:
    - host: raftdb.example.com
    - host: kv.example.com
      paths: [/key, /cluster]
  tls:
    - secretName: raftdb-ingress-tls
      hosts: [raftdb.example.com, kv.example.com]
