# docs/kubernetes.md explains these values; values.schema.json checks them.

image:
  # Required: there is no public image. docs/containers.md says how to build one.
  repository: ""
  # Default: the chart's appVersion. May end with @sha256:…
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

clusterDomain: cluster.local

# On OpenShift, pods take their user and group ids from the namespace and may reach its DNS. auto, true or false.
openShift: auto

# Keys of docs/reference/configuration.md, for all roles. ${env:NAME} and ${dir:FOLDER:FILE} read what `env` and `volumes` provide.
# Put numbers with more than 15 digits in quotes.
config: {}

security:
  # TLS, logins and access rights for clients, and certificates between the roles. It cannot change after the installation.
  enabled: true
  # cert-manager, or secrets: they exist already, for example from `moldau cert kubernetes`.
  certificates: cert-manager
  # An issuer that signs for this cluster only, as {name, kind}. Default: the chart makes an authority.
  issuerRef: {}
  # A Secret with `password` and `client.properties` of the user admin. Default: the chart makes one.
  adminSecret: ""

# Clients outside of Kubernetes.
external:
  # None, LoadBalancer, NodePort or TLSRoute.
  type: None
  # The name or address that clients connect to.
  host: ""
  # The bootstrap port; node n is at this port + n, except with TLSRoute. Default: 9092, 30092 for NodePort, 443 for TLSRoute.
  port: 0
  # Of the Service.
  annotations: {}
  loadBalancerClass: ""
  # CIDRs that the load balancer lets in; empty for all.
  sourceRanges: []
  # Local keeps the clients' addresses, for access rights and limits by host.
  trafficPolicy: Local
  # TLSRoute: the listeners of a Gateway, in Passthrough mode.
  parentRefs: []
  # The certificate for `host`, if not from the cluster's authority: another issuer, or a TLS Secret.
  issuerRef: {}
  tlsSecret: ""

# For all pods. Each of these keys can also be given for one role, where it replaces the value here.
pods:
  # required: never two pods of a role on one machine. preferred: also runs on a Kubernetes of one machine.
  spreadOverHosts: preferred
  # required or preferred. With required, nodes without a zone label are not used.
  spreadOverZones: preferred
  # For the recovery of logs after a crash; then the pod is restarted.
  startupSeconds: 3600
  nodeSelector: {}
  nodeAffinity: {}
  tolerations: []
  priorityClassName: ""
  # An existing ServiceAccount, for a cloud's workload identity or OpenShift's security context constraints.
  serviceAccountName: ""
  annotations: {}
  labels: {}
  # An entry replaces the chart's variable of that name; NODE_OPTIONS is added to the chart's heap size.
  env: []
  volumes: []
  volumeMounts: []
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    # Otherwise each start walks through the whole volume.
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }

# In each role, `cpu` is a request without a limit. `memory` is request and limit; the JavaScript heap may take half of it.
controller:
  # 1, 3 or 5. It cannot change after the installation.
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
  # The page cache counts towards it.
  memory: 4Gi
  gracePeriodSeconds: 120
  # How long a restarted broker holds up a roll until its replicas are in sync; -1 for no limit.
  inSyncTimeoutSeconds: 3600
  spreadOverHosts: required
  storage:
    # An upgrade with a larger size expands the volumes.
    size: 100Gi
    className: ""
    # Only with `helm template` or Argo CD, when `size` has grown: the size at the installation.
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
  # The first part of the grace period, in which load balancers learn that the pod is leaving.
  preStopSeconds: 5
  # Clients connect anew after about this time, so that new gateways get work.
  connectionMaxAgeSeconds: 900
  autoscaling:
    # From `replicas` to `maxReplicas`.
    enabled: false
    maxReplicas: 10
    # eventLoop needs a metrics adapter; cpu needs only the metrics server.
    metric: eventLoop
    targetPercent: 60
  config: {}

registry:
  enabled: false
  replicas: 2
  cpu: 100m
  memory: 512Mi
  gracePeriodSeconds: 30
  preStopSeconds: 5
  # A Secret with the `client.properties` of the registry's own user. Default: the administrator's.
  clientSecret: ""
  # Further options of `moldau registry`.
  args: []

rest:
  enabled: false
  replicas: 2
  cpu: 250m
  memory: 1Gi
  gracePeriodSeconds: 30
  preStopSeconds: 5
  # As for the registry. Requests run with the rights of their callers.
  clientSecret: ""
  # Further options of `moldau rest`.
  args: []

networkPolicy:
  enabled: true
  # Peers that may use the gateways' internal ports, the registry and the REST proxy; empty for all.
  clientsFrom: []
  # Peers that may use the admin ports; empty for none. Probes and port-forwarding need no rule.
  adminFrom:
    - namespaceSelector:
        matchLabels: { kubernetes.io/metadata.name: monitoring }
  # Rules besides DNS and the release's own pods: for an OTLP collector or an identity provider.
  egress: []

podMonitor:
  enabled: false
  interval: 30s
  # Those by which Prometheus selects its monitors.
  labels: {}
