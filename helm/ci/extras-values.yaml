# Everything that can be added: labels, variables, arguments, containers, volumes, names, IPv6, a load balancer, an even
# number, machines that are preferred.
replicaCount: 4
allowEvenReplicas: true
fullnameOverride: kv
bindAddress: '[::]'
nodeOptions: --enable-source-maps
service:
  type: LoadBalancer
  port: 80
  nodePort: 30091
  loadBalancerClass: example.com/internal
  annotations:
    example.com/scheme: internal
  loadBalancerSourceRanges:
    - 192.0.2.0/24
    - 2001:db8::/32
commonLabels:
  team: platform
commonAnnotations:
  example.com/owner: platform
schedulerName: packing
podSecurityContext:
  seLinuxOptions:
    level: s0:c123,c456
podLabels:
  version: stable
podAnnotations:
  example.com/reviewed: 'true'
extraEnv:
  - name: TZ
    value: UTC
extraArgs:
  - --log-level=debug
extraInitContainers:
  - name: certificates
    image: registry.example.com/certificates:1
    volumeMounts:
      - name: certificates
        mountPath: /certificates
extraContainers:
  - name: proxy
    image: registry.example.com/proxy:1
    ports:
      - name: https
        containerPort: 8443
extraVolumes:
  - name: certificates
    secret:
      secretName: certificates
extraVolumeMounts:
  - name: certificates
    mountPath: /certificates
    readOnly: true
podAntiAffinity: none
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 1
        preference:
          matchExpressions:
            - key: disk
              operator: In
              values: [nvme]
spreadOverZones: false
staleService:
  enabled: false
podDisruptionBudget:
  enabled: false
networkPolicy:
  enabled: false
