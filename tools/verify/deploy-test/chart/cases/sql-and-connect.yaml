image: { repository: registry.example/moldau }
registry: { enabled: true }
sql: { enabled: true, config: { ksql.service.id: billing }, storage: { size: 20Gi } }
tracing: { endpoint: "http://collector.monitoring:4318" }
connect:
  enabled: true
  metricsSecret: prometheus-user
  egress: [{ ports: [{ port: 5432 }] }]
  config: { exactly.once.source.support: enabled }
podMonitor: { enabled: true }
