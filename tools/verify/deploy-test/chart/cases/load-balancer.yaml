image: { repository: registry.example/moldau }
security: { certificates: secrets, adminSecret: own-admin }
external:
  type: LoadBalancer
  host: kafka.example
  sourceRanges: [192.0.2.0/24]
  proxyProtocolFrom: [10.0.0.0/24, "2001:db8::/64"]
  annotations: { external-dns.alpha.kubernetes.io/hostname: kafka.example }
broker:
  replicas: 4
  inSyncTimeoutSeconds: -1
  spreadOverZones: required
  storage: { size: 2Ti, initialSize: 1Ti, className: fast }
  tolerations: [{ key: storage, operator: Exists }]
  config: { log.retention.bytes: 500000000000, log.cleaner.min.cleanable.ratio: 0.3 }
gateway:
  config: { auto.create.topics.enable: false, ssl.principal.mapping.rules: 'RULE:^CN=(\w+).*$/$1/' }
