image: { repository: moldau }
security: { certificates: secrets }
external: { type: LoadBalancer, host: kafka.example }
tracing: { endpoint: "http://collector.example:4318" }
pods:
  env: [{ name: OTEL_TRACES_SAMPLER, value: always_on }]
controller: { replicas: 1, config: { default.replication.factor: 1 } }
broker: { replicas: 1 }
coordinator: { replicas: 1 }
gateway:
  config:
    { moldau.login.timeout.ms: 60000, offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1 }
registry: { enabled: true, replicas: 1 }
rest: { enabled: true, replicas: 1 }
sql: { enabled: true, replicas: 1 }
connect: { enabled: true, replicas: 1 }
config:
  { offsets.topic.num.partitions: 2, transaction.state.log.num.partitions: 2, group.initial.rebalance.delay.ms: 0 }
