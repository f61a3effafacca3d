image: { repository: moldau }
security: { certificates: secrets }
external: { type: LoadBalancer, host: kafka.example }
broker: { storage: { size: 2Gi }, config: { replica.lag.time.max.ms: 10000 } }
config:
  { offsets.topic.num.partitions: 4, transaction.state.log.num.partitions: 2, group.initial.rebalance.delay.ms: 0 }
gateway: { preStopSeconds: 3, config: { moldau.login.timeout.ms: 60000 } }
