image: { repository: moldau, tag: current }
security: { certificates: operator, clientCertificates: true }
operator:
  enabled: true
  resyncSeconds: 3
  namespaces:
    shop: { prefixes: [shop-] }
controller: { replicas: 1, config: { default.replication.factor: 1 } }
broker: { replicas: 1, storage: { size: 100Gi } }
coordinator: { replicas: 1 }
gateway: { replicas: 1, preStopSeconds: 0, config: { moldau.login.timeout.ms: 60000 } }
config: { offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1 }
