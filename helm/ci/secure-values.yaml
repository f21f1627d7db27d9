# TLS and tokens with nothing made by hand, for pods and for people.
secure: true
issuers:
  sso: { url: 'https://sso.example.com', clientId: raftdb }
access:
  - { serviceAccount: shop, write: [shop/], read: [flags/] }
  - { serviceAccount: reports, namespace: finance, read: [shop/] }
  - { issuer: sso, group: platform, admin: true }
