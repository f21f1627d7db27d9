# Number of nodes: 1, 3, 5 or 7. Three tolerate one failure, five tolerate two. Never change it with `kubectl scale`.
replicaCount: 3

# Allows 2, 4 or 6 nodes, which tolerate no more failures than one node fewer.
allowEvenReplicas: false

# Number of members, if fewer than `replicaCount`. Only needed to scale down without the guard. 0: all nodes, as
# required at installation.
memberCount: 0

guard:
  # Runs a hook that refuses unsafe upgrades and rollbacks, and removes members before a scale-down.
  enabled: true

# Ticket from `raftctl recovery` that restarts the cluster from one survivor after quorum loss. It takes effect once.
recovery: ''
# Closes the services to new connections and pauses scheduled backups. See "A lost cluster" in docs/operations/recovery-kubernetes.md.
restoring: false

image:
  # Image name, including the registry.
  repository: raftdb
  # Image tag. Empty: the chart's `appVersion`.
  tag: ''
  # Image digest, `sha256:...`. Overrides the tag.
  digest: ''
  # Image pull policy.
  pullPolicy: IfNotPresent

# Registry credentials, as `- name: NAME`.
imagePullSecrets: []

# Replaces the chart name in object names and labels. Cannot be changed later.
nameOverride: ''

# Prefix of all object names, at most 40 characters. Cannot be changed later, because it is part of the member IDs.
fullnameOverride: ''

# DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

# Address that both ports listen on. Use `[::]` for IPv6 pods.
bindAddress: 0.0.0.0

ports:
  # Port for clients, probes and metrics.
  http: 8091
  # Peer port. Without `tls` it has no authentication: see `networkPolicy`.
  raft: 8089

# Node settings by flag name, such as `election-timeout-ms: 2000` (docs/reference/settings.md). A change causes a rolling
# restart.
settings: {}

configFile:
  # Secret with a `.env` file for `--config`. Other values override it. Nodes read it at startup only.
  existingSecret: ''
  # Key of the file in that secret.
  key: raftdb.env

ui:
  # Serves the web console at `/ui`. An Ingress or HTTPRoute exposes it only with the path `/`.
  enabled: true

requestLog:
  # Requests to log: `off`, `errors`, `slow` or `all` (docs/operations/observability.md).
  mode: 'off'
  # Milliseconds from which a request is slow.
  slowMs: 100

tracing:
  # URL of an OTLP/HTTP receiver, such as `http://collector:4318`. Empty: no traces.
  endpoint: ''
  # `http/protobuf` or `http/json`.
  protocol: http/protobuf
  # Share of requests to trace, from 0 to 1. A request with `traceparent` follows its caller's decision.
  sampleRatio: 0.01
  # Secret with headers for the receiver, as `name=value,name=value`.
  headersSecret: ''
  # Key of the headers in that secret.
  headersKey: headers

clientLimits:
  # Requests per second of each client at each node (docs/operations/client-limits.md). 0: unlimited.
  requestsPerSecond: 0
  # Open watches of each client at each node. 0: unlimited.
  watches: 0
  # Waiting lock requests of each client at each node. 0: unlimited.
  lockWaits: 0
  # Other limits by token name or IP address, such as `batch: { requestsPerSecond: 100, watches: 0 }`.
  overrides: {}
  # Addresses or CIDR ranges of proxies, such as the Ingress controller, whose `X-Forwarded-For` names the client.
  trustedProxies: []

# Requires TLS and tokens, and accepts service account tokens. Generates what `tls` and `tokens` do not name. `auto`
# is `true`, but refuses to upgrade a release that is not secure. With `false`, every pod can read and change all data,
# unless you set `tls` and `tokens`.
secure: auto

# With `secure`, who may use which prefixes, as `- { serviceAccount: shop, write: [shop/], read: [flags/] }`. An entry
# can have a `namespace`, `admin: true`, or an `issuer` with a `subject` or `group` in place of the service account.
# A prefix that ends in a letter or digit needs a final `*`: `shop*` also covers `shop-admin/`, and `'*'` all keys.
access: []

# With `secure`, what a prefix may hold, as `- { prefix: shop/, maxBytes: 100Mi, maxKeys: 9000 }`. Prefixes are written as in
# `access`. It needs feature level 10 (docs/operations/sharing.md).
prefixLimits: []

# With `secure`, further issuers of JWTs, as `sso: { url: URL, clientId: raftdb }` (docs/operations/jwts.md).
issuers: {}

tls:
  # Secret with `tls.crt`, `tls.key` and `ca.crt`, shared by all nodes. Enables TLS on both ports.
  existingSecret: ''
  # Name of the secret that `secure` or `certificate` creates for the nodes. Empty: `FULLNAME-tls`, or
  # `FULLNAME-node-tls` if `secure` creates it and `ingress.tls` uses that name.
  secretName: ''
  # `require`, or `accept` to allow plaintext and clients without a token while migrating. `tokens` without TLS need it
  # too. With `accept`, the Ingress, the Gateway, Prometheus and backups use HTTP.
  mode: require
  certificate:
    # Creates a cert-manager Certificate for all nodes and enables TLS.
    enabled: false
    # Name of the issuer. It must provide `ca.crt`, as CA issuers do.
    issuerName: ''
    # Kind of the issuer: `Issuer` or `ClusterIssuer`.
    issuerKind: Issuer

tokens:
  # Secret with the root token. To add one to a running release, see docs/operations/tokens.md.
  existingSecret: ''
  # Key of the root token in that secret.
  rootKey: root-token

storage:
  # `sqlite`: a volume per node. `postgres`: a schema per node on one Postgres server.
  kind: sqlite
  # Volume size per node: four times the data plus 512 MiB. To change it, see "Resize volumes" in docs/operations/kubernetes-operations.md.
  size: 8Gi
  # Storage class. Empty: the default class. `-`: none.
  storageClassName: ''
  # Access modes of the volumes.
  accessModes: [ReadWriteOnce]
  # Annotations of the volume claims.
  annotations: {}
  # Volume retention after a scale-down: `Retain` or `Delete`.
  whenScaled: Retain
  # Volume retention after `helm uninstall`: `Retain` or `Delete`.
  whenDeleted: Retain

postgres:
  # Secret with the URL `postgres://user@host:port/database`. Required for `storage.kind: postgres`.
  existingSecret: ''
  # Key of the URL in that secret.
  urlKey: url
  # Key of the password in that secret. Empty: the URL contains it, or none is needed.
  passwordKey: ''

encryption:
  # Secret whose entry `keys` is the key file for encryption at rest (docs/guides/secrets.md). The chart generates no key.
  existingSecret: ''

resources:
  requests:
    # CPU request per node.
    cpu: 250m
    # Memory request per node. Empty: the limit. A node that uses more than it requests can be evicted.
    memory: ''
  limits:
    # Memory limit per node. The store quota follows from it.
    memory: 1Gi

# Ceiling of the Node.js heap, in percent of the memory limit. Keys are stored outside the heap and limited by the
# quota.
heapPercent: 70

# Additional Node.js options.
nodeOptions: ''

probes:
  startup:
    # Seconds between probes of `/livez` during startup.
    periodSeconds: 2
    # Failed probes allowed before a restart.
    failureThreshold: 60
    # Probe timeout in seconds.
    timeoutSeconds: 2
  liveness:
    # Seconds between probes of `/livez`, which never depends on other nodes.
    periodSeconds: 10
    # Failed probes allowed before a restart. Generous, because a restart rarely helps and costs an election.
    failureThreshold: 6
    # Probe timeout in seconds.
    timeoutSeconds: 5
  readiness:
    # Seconds between probes of `/readyz`: the node is a member that has caught up and reached the others.
    periodSeconds: 5
    # Failed probes allowed before the node leaves the service.
    failureThreshold: 2
    # Probe timeout in seconds.
    timeoutSeconds: 2

termination:
  # Seconds between pod deletion and SIGTERM, so that services drop the pod first.
  preStopSeconds: 5
  # Seconds to transfer leadership and finish accepted requests.
  shutdownSeconds: 20
  # Seconds between pod deletion and SIGKILL. Must exceed the sum of the two above.
  gracePeriodSeconds: 45

service:
  # Type of the client service.
  type: ClusterIP
  # Port of the client service.
  port: 8091
  # Annotations of the client service.
  annotations: {}
  # Port on the machines, for the types `NodePort` and `LoadBalancer`. 0: Kubernetes chooses one.
  nodePort: 0
  # Class of a `LoadBalancer` service. Empty: the default. Kubernetes cannot change it later.
  loadBalancerClass: ''
  # Source ranges allowed by a `LoadBalancer` service, as `- 192.0.2.0/24`. Empty: all.
  loadBalancerSourceRanges: []

staleService:
  # Creates the service `...-stale`, which includes unready nodes, for `level=stale` reads without a leader.
  enabled: true
  # Annotations of that service.
  annotations: {}

ingress:
  # Creates an Ingress. Without `tokens`, put your own authentication in front of it.
  enabled: false
  # Ingress class. Empty: the default class.
  className: ''
  # Annotations of the Ingress.
  annotations: {}
  # Hosts, as `- host: NAME` with optional `paths`. A change causes a rolling restart, because nodes refuse unknown
  # hosts.
  hosts: []
  # Default paths of the hosts. Empty: `/key`, and with `tokens` all data routes. `/` also exposes administration.
  paths: []
  # TLS of the Ingress, as `- secretName: NAME` and `hosts: [NAME]`; the secrets must exist.
  tls: []
  # Creates a ServersTransport, with which Traefik verifies nodes that require TLS. `auto`: if its CRD exists,
  # `className` is empty or contains `traefik`, and `service.annotations` names no transport.
  traefikTransport: auto

httpRoute:
  # Creates an HTTPRoute, and a BackendTLSPolicy if the nodes require TLS. Without `tokens`, put your own authentication
  # in front of it.
  enabled: false
  # Gateways of the route, as `- { name: NAME, namespace: NAMESPACE, sectionName: LISTENER }`.
  parentRefs: []
  # Hosts of the route. A change causes a rolling restart, because nodes refuse unknown hosts.
  hostnames: []
  # Paths of the route. Empty: `/key`, and with `tokens` all data routes. `/` also exposes administration.
  paths: []
  # Annotations of the route.
  annotations: {}
  # Time limit of a request, which also ends watches and lock waits. `0s`: none. Empty: the controller's default.
  requestTimeout: 0s
  # ConfigMap with the `ca.crt` of the nodes. Required for your own certificate or cert-manager's.
  caConfigMap: ''

podDisruptionBudget:
  # Creates a PodDisruptionBudget that keeps a majority ready.
  enabled: true

networkPolicy:
  # Creates a NetworkPolicy that restricts the peer port to the nodes.
  enabled: true
  # NetworkPolicy `from` rules for the client port. Include Prometheus, and the Ingress controller or Gateway.
  # Empty: everyone.
  httpFrom: []
  # Further ports that the nodes and those clients may reach, such as 15008 for Istio's ambient mode.
  extraPorts: []

backup:
  # Creates a CronJob that writes backups to S3 or to a volume.
  enabled: false
  # Public keys, as `- age1...`, to encrypt backups for. Empty: backups are not encrypted, and contain no tokens.
  # It must not be empty with `encryption.existingSecret`.
  recipients: []
  # Secret whose key `identity` holds the private key of a recipient. It needs to exist only during a restore.
  identitySecret: ''
  # Pauses the schedule. Jobs that you create from the CronJob still run.
  suspend: false
  # Cron schedule.
  schedule: '17 3 * * *'
  # Time zone of the schedule.
  timeZone: Etc/UTC
  # Number of backups to keep. Older ones are deleted only after a new one is complete.
  keep: 7
  # Claim for the backups, unless they go to S3. Empty: the chart creates one that survives `helm uninstall`.
  existingClaim: ''
  # Size of the volume that the chart creates.
  size: 8Gi
  # Storage class of that volume. Empty: the default class. `-`: none.
  storageClassName: ''
  # Secret with an admin token, `ID.SECRET`, for backups. Empty: the root token, if there is one.
  tokenSecret: ''
  # Key of the token in that secret.
  tokenKey: token
  # Existing service account of the backup jobs, for IRSA or EKS Pod Identity.
  serviceAccountName: ''
  # Hours without a successful backup before `RaftdbBackupMissing` fires. Must exceed the schedule's interval.
  alertAfterHours: 26
  s3:
    # Destination, as `s3://bucket/prefix`. Use one prefix per cluster. Empty: a volume.
    url: ''
    # URL of an S3-compatible server. Empty: AWS.
    endpoint: ''
    # Region of the bucket.
    region: ''
    # Secret whose keys become variables, such as `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`.
    existingSecret: ''
    # Secret with the `ca.crt` of a server that uses a private CA.
    caSecret: ''

jobs:
  # Image with `raftctl` for the guard, backups and `helm test`. Empty: the nodes' image.
  image: ''
  # Resources of these jobs. Backups and restores stream, so they need no more for more data.
  resources: { requests: { cpu: 50m, memory: 128Mi }, limits: { memory: 256Mi } }
  # Labels of their pods.
  podLabels: {}
  # Annotations of their pods.
  podAnnotations: {}

metrics:
  serviceMonitor:
    # Creates a ServiceMonitor for the Prometheus operator.
    enabled: false
    # Scrape interval.
    interval: 15s
    # Labels by which Prometheus finds the ServiceMonitor.
    labels: {}
    # Secret with an admin token, `ID.SECRET`, for Prometheus. Empty: `/metrics`, which shows no keys, needs no token.
    tokenSecret: ''
    # Key of the token in that secret.
    tokenKey: token
  rules:
    # Creates a PrometheusRule with alerts.
    enabled: false
    # Labels by which Prometheus finds the PrometheusRule.
    labels: {}
    # Seconds that a condition on one node must last before its alert fires.
    forSeconds: 300
    # Days of warning before a certificate or CA expires, but at most the last fifth of its lifetime.
    certificateDays: 30
    # Days of warning before a token expires.
    tokenDays: 7
    # Regular expression for names of tokens that are meant to expire, such as `ci-.*`.
    ignoredTokens: ''
  dashboard:
    # Creates a ConfigMap with a Grafana dashboard.
    enabled: false
    # Labels by which Grafana finds the ConfigMap.
    labels:
      grafana_dashboard: '1'

# Keeps nodes apart: `spread` (evenly over the machines), `hard` (never two on one), `soft` (a preference) or `none`.
podAntiAffinity: spread

# Additional `nodeAffinity`, `podAffinity` or `podAntiAffinity`. The jobs get only the first.
affinity: {}

# Spreads the nodes evenly over zones where possible.
spreadOverZones: true

# Additional topology spread constraints. Their label selector defaults to the nodes. One for zones replaces
# `spreadOverZones`.
topologySpreadConstraints: []

# Node selector of all pods.
nodeSelector: {}

# Tolerations of all pods.
tolerations: []

# Priority class of the pods.
priorityClassName: ''

# Scheduler of all pods. Empty: the default scheduler.
schedulerName: ''

# Labels of all objects.
commonLabels: {}

# Annotations of all objects. For the pods, use `podAnnotations` and `jobs.podAnnotations`.
commonAnnotations: {}

# Labels of the pods.
podLabels: {}

# Annotations of the pods.
podAnnotations: {}

podSecurityContext:
  # `true` omits the three IDs below, so that the platform assigns them. `auto` does so only in a subchart on OpenShift, and
  # keeps IDs that the deployed pods have or that you set as numbers. `false` never omits them.
  assignedByPlatform: auto
  # User of the process; it must not be root. Null: the platform chooses one.
  runAsUser: '65532'
  # Group of the process. Null: the platform chooses one.
  runAsGroup: '65532'
  # Group that owns the volumes. Null: the platform chooses one.
  fsGroup: '65532'
  # SELinux context of all pods, such as `{ level: 's0:c123,c456' }`.
  seLinuxOptions: {}

serviceAccount:
  # Creates a service account. It has no permissions. Only with `secure` do the nodes get its token, to read the
  # cluster's public keys.
  create: true
  # Name of the service account. Empty: the release name, or `default` if none is created.
  name: ''
  # Annotations of the service account.
  annotations: {}

# Additional environment variables of the nodes.
extraEnv: []

# Additional variables from a `configMapRef` or `secretRef`.
extraEnvFrom: []

# Additional arguments of the nodes.
extraArgs: []

# Sidecar containers.
extraContainers: []

# Init containers.
extraInitContainers: []

# Additional volumes.
extraVolumes: []

# Additional volume mounts of the nodes.
extraVolumeMounts: []

# Additional objects of the release, such as an ExternalSecret. An object is used as it is, and a string as a Helm
# template. They do not get `commonLabels` or `commonAnnotations`, and come too late for the hooks' `imagePullSecrets`.
extraObjects: []
