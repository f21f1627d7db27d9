# Clients from outside, through a Gateway that verifies the nodes.
secure: true
httpRoute:
  enabled: true
  parentRefs:
    - { name: public, namespace: gateways, sectionName: https }
  hostnames: [kv.example.com]
