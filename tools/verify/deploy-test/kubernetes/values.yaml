image: { repository: moldau }
security: { certificates: secrets }
external: { type: LoadBalancer, host: kafka.example, parentRefs: [{ name: edge }] }
broker: { spreadOverZones: required }
registry: { enabled: true }
rest: { enabled: true }
sql: { enabled: true }
connect: { enabled: true }
config:
  { offsets.topic.num.partitions: 4, transaction.state.log.num.partitions: 2, group.initial.rebalance.delay.ms: 0 }
# Clients, load balancer and kubelets share one process, which is slow to answer on a busy machine.
gateway: { config: { moldau.login.timeout.ms: 60000 } }
