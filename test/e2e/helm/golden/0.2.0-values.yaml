# Number of nodes: 1, 3, 5 or 7. Three survive the loss of one, five of two. Change it with `helm upgrade`, never with
# `kubectl scale`: the members of the cluster follow this number.
replicaCount: 3

# Accepts 2, 4 or 6 nodes, which survive no more losses than one node less.
allowEvenReplicas: false

# Number of members where it is to be smaller than the number of nodes: the leader removes the others while they still
# run, which is how to scale down by half of the nodes or more. 0: all nodes are members, as it must be at first.
memberCount: 0

image:
  # Name of the image, with its registry.
  repository: raftdb
  # Tag of the image. Empty: the version of the program that the chart belongs to.
  tag: ''
  # Digest of the image, `sha256:...`; it wins over the tag.
  digest: ''
  # When the image is pulled.
  pullPolicy: IfNotPresent

# Secrets for the registry of the image, as `- name: NAME`.
imagePullSecrets: []

# Part of the names of all objects, in place of the name of the chart.
nameOverride: ''

# Names of all objects begin with this instead of the name of the release. It cannot be changed later: it is part of the
# names of the members.
fullnameOverride: ''

# Domain of the Kubernetes cluster, as its DNS was set up.
clusterDomain: cluster.local

# Where both ports listen in the pod: `[::]` where pods have IPv6 addresses.
bindAddress: 0.0.0.0

ports:
  # Port for clients, probes and metrics.
  http: 8091
  # Port for the other nodes. Without `tls` it has no authentication: see `networkPolicy`.
  raft: 8089

# Settings of the node by the names of their flags without dashes, for instance `election-timeout-ms: 2000`;
# docs/configuration.md lists them. A change restarts the nodes one after the other.
settings: {}

tls:
  # Secret with `tls.crt`, `tls.key` and `ca.crt`: both ports use TLS then. One certificate serves all nodes: "TLS" above
  # lists its names. Empty: no TLS, unless `tls.certificate.enabled` is true.
  existingSecret: ''
  # `require`, or `accept`: both ports also take connections without TLS, for an upgrade that brings a running release to it.
  # The Ingress, Prometheus and the backups use HTTP with `accept`.
  mode: require
  certificate:
    # Makes a Certificate for all nodes; for cert-manager.
    enabled: false
    # Name of the issuer. It must be one that writes its own certificate into `ca.crt`, such as one of the kind CA.
    issuerName: ''
    # Kind of the issuer: `Issuer` or `ClusterIssuer`.
    issuerKind: Issuer

tokens:
  # Secret with the root token; it must exist, and "Tokens" above says how to make it. Clients need a token then: in a new
  # cluster from the start, in one that ran without once you require them. Empty: no tokens.
  existingSecret: ''
  # Key of the root token in that secret.
  rootKey: root-token

storage:
  # `sqlite`: files on a volume of each node. `postgres`: a schema for each node at one Postgres server.
  kind: sqlite
  # Size of the volume of each node: four times the data and 512 MiB. `helm upgrade` alone cannot change it later: see "Larger volumes" in docs/operations.md.
  size: 8Gi
  # Storage class of the volumes. Empty: the default of the Kubernetes cluster; `-`: none.
  storageClassName: ''
  # How the volumes are attached.
  accessModes: [ReadWriteOnce]
  # Annotations of the volume claims.
  annotations: {}
  # What becomes of a volume when its node is scaled away: `Retain` or `Delete`.
  whenScaled: Retain
  # What becomes of the volumes when the release is uninstalled: `Retain` or `Delete`.
  whenDeleted: Retain

postgres:
  # Secret with the URL of the server, `postgres://user@host:port/database`. It must exist; for `storage.kind: postgres`.
  existingSecret: ''
  # Key of the URL in that secret.
  urlKey: url
  # Key of the password in that secret, where the URL holds none. Empty: the URL holds it, or none is needed.
  passwordKey: ''

resources:
  requests:
    # Processor time that each node is sure of.
    cpu: 250m
    # Memory that each node is sure of: all keys are held in memory.
    memory: 512Mi
  limits:
    # Most memory of each node; the heap of Node.js is set from it.
    memory: 1Gi

# Part of the memory limit, in percent, that the heap of Node.js may take. Without a memory limit Node.js decides.
heapPercent: 70

# Further options of Node.js.
nodeOptions: ''

probes:
  startup:
    # Seconds between two looks at `/livez` while the node starts.
    periodSeconds: 2
    # Looks that may fail before the container is restarted.
    failureThreshold: 60
    # Seconds that an answer may take.
    timeoutSeconds: 2
  liveness:
    # Seconds between two looks at `/livez`. It depends on the process alone, never on the other nodes.
    periodSeconds: 10
    # Looks that may fail before the container is restarted. Generous: a restart cures little and costs an election.
    failureThreshold: 6
    # Seconds that an answer may take.
    timeoutSeconds: 5
  readiness:
    # Seconds between two looks at `/readyz`: a leader is known, the storage works, the node is a member.
    periodSeconds: 5
    # Looks that may fail before the node gets no more requests.
    failureThreshold: 2
    # Seconds that an answer may take.
    timeoutSeconds: 2

termination:
  # Seconds between the deletion of a pod and the signal to the node: services take it off their lists meanwhile.
  preStopSeconds: 5
  # Seconds for the node to hand leadership over and to answer what it has accepted.
  shutdownSeconds: 20
  # Seconds from the deletion of a pod to its forced end; more than the two above together.
  gracePeriodSeconds: 45

service:
  # Type of the service for clients.
  type: ClusterIP
  # Port of the service for clients.
  port: 8091
  # Annotations of the service for clients.
  annotations: {}
  # Addresses that a load balancer lets in, as `- 192.0.2.0/24`; for `service.type: LoadBalancer`. Empty: everybody.
  loadBalancerSourceRanges: []

staleService:
  # Makes a second service, `...-stale`, that lists nodes which are not ready too: for reads with `level=stale` while
  # there is no leader.
  enabled: true
  # Annotations of that service.
  annotations: {}

ingress:
  # Makes an Ingress. Without `tokens` the API has no authentication of its own: put one in front.
  enabled: false
  # Class of the Ingress. Empty: the default of the Kubernetes cluster.
  className: ''
  # Annotations of the Ingress.
  annotations: {}
  # Hosts, as `- host: NAME`, with `paths: [/key]` where one has paths of its own. A change restarts the nodes one after the
  # other: they refuse browsers that ask for hosts which they do not know.
  hosts: []
  # Paths of the hosts that name none. `/` lets out everything, also `/restore`, `/join` and the removal of members. Empty:
  # `/key`, the keys alone, and with `tokens` all that a token for keys is good for: `/key`, `/txn`, `/lease`, `/lock`, `/watch`
  # and `/token/self`. A host that has `/` when `helm upgrade` finds it keeps that until paths are named.
  paths: []
  # TLS of the Ingress, as `- secretName: NAME` and `hosts: [NAME]`; the secrets must exist.
  tls: []

podDisruptionBudget:
  # Makes a PodDisruptionBudget that keeps a majority; a node that is not ready may be evicted where enough others are.
  enabled: true

networkPolicy:
  # Makes a NetworkPolicy: the port for the other nodes is open to pods of this release alone.
  enabled: true
  # Who may reach the port for clients, as `from` of a NetworkPolicy: also Prometheus and the controller of the Ingress.
  # Empty: everybody.
  httpFrom: []

backup:
  # Makes a CronJob that writes a backup of all keys into a volume, in clear text.
  enabled: false
  # When it runs, in the fields of cron.
  schedule: '17 3 * * *'
  # Time zone of the schedule.
  timeZone: Etc/UTC
  # Number of backups that are kept; the oldest ones are deleted once a new one is whole.
  keep: 7
  # Volume claim that takes the backups. Empty: the chart makes one, which stays when the release is uninstalled.
  existingClaim: ''
  # Size of the volume that the chart makes.
  size: 8Gi
  # Storage class of that volume. Empty: the default of the Kubernetes cluster; `-`: none.
  storageClassName: ''
  # Secret with an admin's token, `ID.SECRET`, for the backups. Empty: they use the root token, where there is one.
  tokenSecret: ''
  # Key of the token in that secret.
  tokenKey: token

metrics:
  serviceMonitor:
    # Makes a ServiceMonitor; for the Prometheus operator.
    enabled: false
    # How often the metrics are fetched.
    interval: 15s
    # Labels by which Prometheus finds the ServiceMonitor.
    labels: {}
    # Secret with an admin's token, `ID.SECRET`, for Prometheus. Empty: `/metrics` needs no token, also where `tokens` closes
    # the rest. It shows no keys, and with a token Prometheus could read and change everything. `networkPolicy.httpFrom` says
    # who reaches it.
    tokenSecret: ''
    # Key of the token in that secret.
    tokenKey: token
  rules:
    # Makes a PrometheusRule with alerts that say what to do; for the Prometheus operator.
    enabled: false
    # Labels by which Prometheus finds the PrometheusRule.
    labels: {}
    # Seconds that an alert about one node lasts before it fires.
    forSeconds: 300
  dashboard:
    # Makes a ConfigMap with a Grafana dashboard.
    enabled: false
    # Labels by which Grafana finds the ConfigMap.
    labels:
      grafana_dashboard: '1'

# How the nodes keep off each other's machines: `soft` (where it can be), `hard` (always) or `none`.
podAntiAffinity: soft

# Further affinity of the nodes, in the fields of Kubernetes: `nodeAffinity`, `podAffinity`, `podAntiAffinity`.
affinity: {}

# Spreads the nodes over zones as evenly as can be.
spreadOverZones: true

# Further constraints of the spread over the topology; their label selector is that of the nodes where it is left out.
topologySpreadConstraints: []

# Labels of the machines that are taken.
nodeSelector: {}

# Taints of machines that are tolerated.
tolerations: []

# Priority class of the pods.
priorityClassName: ''

# Labels of all objects.
commonLabels: {}

# Labels of the pods.
podLabels: {}

# Annotations of the pods.
podAnnotations: {}

podSecurityContext:
  # User of the process; it must not be root. Null: the platform chooses one, as OpenShift must.
  runAsUser: 65532
  # Group of the process. Null: the platform chooses one.
  runAsGroup: 65532
  # Group that owns the volumes. Null: the platform chooses one, as OpenShift must.
  fsGroup: 65532

serviceAccount:
  # Makes a service account; nothing of Kubernetes is asked, and no token is mounted.
  create: true
  # Name of the service account. Empty: the name of the release, or `default` where none is made.
  name: ''
  # Annotations of the service account.
  annotations: {}

# Further variables of the nodes, as `- name: NAME` and `value: VALUE` or `valueFrom: ...`.
extraEnv: []

# Further variables of the nodes from `configMapRef` or `secretRef`.
extraEnvFrom: []

# Further arguments of the nodes.
extraArgs: []

# Further containers of the pods, beside the node.
extraContainers: []

# Containers that run to their end before the node starts.
extraInitContainers: []

# Further volumes of the pods.
extraVolumes: []

# Where the further volumes are mounted in the nodes.
extraVolumeMounts: []
