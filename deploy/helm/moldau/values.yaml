# docs/kubernetes.md describes the chart; values.schema.json validates these values.

image:
  # Required: there is no public image. docs/containers.md explains how to build one.
  repository: ""
  # Default: the chart's appVersion. The tag can end with a digest (@sha256:…).
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

clusterDomain: cluster.local

# On OpenShift, pods take their user and group ids from the namespace and can reach OpenShift's DNS.
# One of auto, true and false.
openShift: auto

# Configuration keys for all roles (docs/reference/configuration.md). Quote numbers with more than 15 digits.
# The placeholders ${env:NAME} and ${dir:FOLDER:FILE} read values from `pods.env` and `pods.volumes`.
# For production, let the cluster repair and balance itself (docs/operations/balancer.md):
#   config:
#     moldau.balancer.mode: full
config: {}

security:
  # Enables TLS, authentication and ACLs for clients, and mutual TLS between nodes. Cannot change after installation.
  enabled: true
  # Who issues the certificates: cert-manager, operator, or secrets for existing Secrets, as from `moldau cert kubernetes`.
  certificates: cert-manager
  # An issuer that signs only for this cluster, as {name, kind}. Default: the chart creates a certificate authority (CA).
  issuerRef: {}
  # A Secret with the `password` and `client.properties` of the user admin. Default: the chart creates one.
  adminSecret: ""
  # Adds a listener at port 10092 for the KafkaUsers of the type tls. It needs the operator, which issues their certificates.
  clientCertificates: false

# A Job validates the configuration and decommissions surplus brokers before each upgrade and rollback.
upgradeCheck:
  enabled: true
  # The Job is ended after this time, so that it cannot act long after Helm has given up. It includes pulling the image,
  # but not the wait for a decommission.
  deadlineSeconds: 300

# See docs/operator.md.
operator:
  enabled: false
  cpu: 100m
  memory: 512Mi
  # Also for the Jobs of the chart. Default: pods.cpuLimit.
  cpuLimit: ""
  # The namespaces whose KafkaTopics, KafkaUsers and other resources are applied, and the names that each may use. For example:
  #   namespaces:
  #     shop: { prefixes: [shop-] }
  #     platform: { prefixes: [""], connectors: true, sql: true }
  #     bank: { tenant: { limits: { partitions: 500 } } }
  namespaces: {}
  # Further namespaces, by matchLabels or matchExpressions. Each has the prefix "NAMESPACE.".
  # With a selector, the operator can read and write the Secrets of all namespaces.
  namespaceSelector: {}
  # What the selected namespaces get: tenant, or connectors and sql.
  selected: {}
  # Lets the operator list and watch the Secrets of `namespaces`, so that it need not read each user's Secret every resyncSeconds.
  watchSecrets: false
  # Whether Kubernetes' roles admin, edit and view cover the resources. Without a value, they do after an installation, and an
  # upgrade changes nothing.
  # aggregateRoles: true
  # Whether the chart installs the CustomResourceDefinitions that are missing.
  installCrds: true
  # How long an outdated pod that runs, but is not ready, gets to recover before it is restarted.
  patienceSeconds: 300
  # The interval at which certificates and unchanged resources are checked.
  resyncSeconds: 60
  # NetworkPolicy egress rules with which the operator reaches the Kubernetes API.
  egress:
    - ports: [{ port: 443 }, { port: 6443 }, { port: 8443 }]
  # The operator's pod also takes containers, initContainers, volumes, volumeMounts and podPatch, as described under `pods`.

tracing:
  # An OTLP/HTTP collector for all roles and services, such as http://collector.monitoring:4318. The network policy allows its port.
  endpoint: ""

# Access for clients outside Kubernetes.
external:
  # None, LoadBalancer, NodePort or TLSRoute.
  type: None
  # The name or address that clients connect to.
  host: ""
  # The pool of `gatewayPools` that serves these clients. Default: the gateways of `gateway`.
  pool: ""
  # The bootstrap port. Node n is at this port + n, except with TLSRoute.
  # Default: 9092, 30092 for NodePort, 443 for TLSRoute.
  port: 0
  # Annotations of the external Service.
  annotations: {}
  loadBalancerClass: ""
  # CIDR ranges that the load balancer accepts. An empty list allows all addresses.
  sourceRanges: []
  # Local preserves the clients' source addresses, which host-based ACLs and per-address limits need.
  trafficPolicy: Local
  # Addresses and CIDR ranges of load balancers that send the PROXY protocol. Enable it there too, for example with `annotations`.
  proxyProtocolFrom: []
  # For TLSRoute: the Gateway listeners to attach to. They must be in Passthrough mode.
  parentRefs: []
  # To use a certificate for `host` that is not from the cluster's CA, set either an issuer or a TLS Secret.
  issuerRef: {}
  tlsSecret: ""

# Keeps old segments and the cluster's state in a bucket (docs/operations/tiered-storage.md).
tieredStorage:
  # s3://BUCKET/PREFIX. An empty value turns tiered storage off.
  url: ""
  region: ""
  # The URL of an S3-compatible store. Default: AWS.
  endpoint: ""
  # A Secret with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. Default: the workload identity of `pods.serviceAccountName`.
  credentialsSecret: ""
  # A Secret with the `key` that encrypts credentials in the bucket. Required with security.enabled. Keep a copy elsewhere.
  encryptionSecret: ""
  # Whether a new cluster begins with the contents of the bucket. Has no effect once the controllers have data.
  restore: false
  # NetworkPolicy egress rules with which brokers and controllers reach the store and the source of their credentials.
  egress:
    - ports: [{ port: 443 }]

# Settings for all pods. Setting one of these keys under a role replaces the value for that role.
pods:
  # With required, two pods of a role never share a machine. With preferred, a single-node Kubernetes cluster works too.
  spreadOverHosts: preferred
  # required or preferred. With required, nodes without a zone label are not used.
  spreadOverZones: preferred
  # Time allowed for startup, including log recovery after a crash. A pod that takes longer is restarted.
  startupSeconds: 3600
  nodeSelector: {}
  nodeAffinity: {}
  tolerations: []
  priorityClassName: ""
  # An existing ServiceAccount, for cloud workload identity or OpenShift's security context constraints.
  serviceAccountName: ""
  annotations: {}
  labels: {}
  # An entry replaces the chart's variable of that name. NODE_OPTIONS is added to the chart's heap size option.
  env: []
  volumes: []
  volumeMounts: []
  # A CPU limit, which a ResourceQuota may require. It must not be below a role's `cpu`.
  cpuLimit: ""
  # Further containers in the pods of the roles.
  containers: []
  initContainers: []
  # Merged into the pod template of the roles, like a strategic merge patch. The main container has the name of its role.
  podPatch: {}
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    # Without this policy, every pod start would traverse the whole volume to change ownership.
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }

# For each role, `cpu` is a request, and `memory` is both the request and the limit.
# The JavaScript heap can use half of `memory`.
controller:
  # 1, 3 or 5. Cannot change after installation.
  replicas: 3
  cpu: 250m
  memory: 1Gi
  gracePeriodSeconds: 30
  spreadOverHosts: required
  storage: { size: 5Gi, className: "", initialSize: "" }
  config: {}

broker:
  replicas: 3
  cpu: 1
  # The page cache counts towards this limit.
  memory: 4Gi
  gracePeriodSeconds: 120
  # How long a rolling restart waits for a restarted broker's replicas to be in sync. -1 means no limit.
  inSyncTimeoutSeconds: 3600
  spreadOverHosts: required
  storage:
    # An upgrade with a larger size expands the volumes.
    size: 100Gi
    className: ""
    # With `helm template` or Argo CD but no operator, set this to the size at installation when you raise `size`.
    initialSize: ""
  config: {}

coordinator:
  replicas: 2
  cpu: 250m
  memory: 1Gi
  gracePeriodSeconds: 60
  config: {}

gateway:
  replicas: 2
  cpu: 1
  memory: 1Gi
  gracePeriodSeconds: 60
  # The first part of the grace period, during which the pod keeps serving while load balancers remove it.
  preStopSeconds: 5
  # Connections are closed after about this time, so that reconnecting clients reach new gateways.
  connectionMaxAgeSeconds: 900
  # Services send each client to a gateway in its own zone, if there is one. Turn this off if most clients are in one zone.
  preferSameZone: true
  # Gives each gateway an address of its own for clients inside Kubernetes. When a machine fails, they then move to the other
  # gateways without waiting for their timeouts. Recommended for production; see docs/kubernetes.md#when-a-machine-fails.
  servicePerPod: false
  autoscaling:
    # Scales the gateways between `replicas` and `maxReplicas`.
    enabled: false
    maxReplicas: 10
    # eventLoop needs a metrics adapter; cpu needs only the metrics server.
    metric: eventLoop
    targetPercent: 60
  config: {}

# Further gateways, which serve only the clients that bootstrap at the Service RELEASE-pool-NAME. A pool has the values of
# `gateway`, merged with its own. For example:
#   gatewayPools:
#     batch: { replicas: 3, cpu: 2 }
gatewayPools: {}

registry:
  enabled: false
  replicas: 2
  cpu: 100m
  memory: 512Mi
  gracePeriodSeconds: 30
  preStopSeconds: 5
  # A Secret with the `client.properties` of the user that the registry connects as. Default: the user admin.
  clientSecret: ""
  # Additional command-line options for `moldau registry`. Without security, the name of an ingress needs `--name=HOST`.
  args: []

rest:
  enabled: false
  replicas: 2
  cpu: 250m
  memory: 1Gi
  gracePeriodSeconds: 30
  preStopSeconds: 5
  # A Secret with the `client.properties` of the user that the REST proxy connects as. Default: the user admin.
  # HTTP requests run with the permissions of their callers.
  clientSecret: ""
  # Additional command-line options for `moldau rest`. Without security, the name of an ingress needs `--name=HOST`.
  args: []

sql:
  enabled: false
  replicas: 2
  cpu: 500m
  memory: 2Gi
  gracePeriodSeconds: 60
  preStopSeconds: 5
  # A Secret with the `client.properties` of the user that runs the queries. Default: the user admin.
  clientSecret: ""
  # With a size, such as {size: 20Gi}, the state of queries is on a volume, and a restart need not read whole changelogs.
  storage: {}
  # Whether the servers also listen for PostgreSQL's clients, on port 5432.
  postgres: false
  # Keys of docs/sql/server.md.
  config: {}

connect:
  enabled: false
  replicas: 2
  cpu: 500m
  memory: 2Gi
  gracePeriodSeconds: 60
  preStopSeconds: 5
  # A Secret with the `client.properties` of the user that the workers connect as. Default: the user admin.
  clientSecret: ""
  # With podMonitor on a secured cluster: a Secret with the `username` and `password` of any user of the cluster.
  metricsSecret: ""
  # NetworkPolicy egress rules for the systems that connectors use. Without them, workers reach only this release.
  egress: []
  # Keys of docs/connect/worker.md.
  config: {}

# A Job runs `moldau apply` after each installation and upgrade, if there are files. See docs/reference/resources.md.
apply:
  # The text of each file, by its name.
  files: {}
  # An existing ConfigMap with further files.
  configMap: ""
  # The Secrets that the files refer to. A user without `password` needs one with its name and the key `password`.
  secrets: []
  # A Secret with the `client.properties` of the user that the Job connects as. Default: the user admin.
  clientSecret: ""
  # Further flags, such as --prune.
  args: []
  env: []

networkPolicy:
  enabled: true
  # Peers that can connect to the gateways' internal ports and the HTTP services. An empty list allows all.
  clientsFrom: []
  # Peers that can connect to the admin ports. An empty list allows none. Probes and port-forwarding need no rule.
  adminFrom:
    - namespaceSelector:
        matchLabels: { kubernetes.io/metadata.name: monitoring }
  # Egress rules in addition to DNS and the release's pods, for example for an OTLP collector or an identity provider.
  egress: []

podMonitor:
  enabled: false
  interval: 30s
  # The labels by which Prometheus selects its PodMonitors.
  labels: {}
