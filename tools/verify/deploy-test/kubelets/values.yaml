image: { repository: localhost/moldau, pullPolicy: Never }
security: { certificates: operator }
operator:
  enabled: true
  namespaces:
    shop: { prefixes: [shop-] }
# The requests of all pods must fit machines that report two cores.
controller: { cpu: 200m }
broker: { cpu: 300m, memory: 1Gi, spreadOverHosts: preferred }
coordinator: { cpu: 200m }
gateway: { cpu: 300m, spreadOverHosts: required, config: { moldau.login.timeout.ms: 60000 } }
config:
  { offsets.topic.num.partitions: 4, transaction.state.log.num.partitions: 2, group.initial.rebalance.delay.ms: 0 }
