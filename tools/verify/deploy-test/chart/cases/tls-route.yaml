image: { repository: registry.example/moldau }
external:
  type: TLSRoute
  host: kafka.example
  parentRefs: [{ name: edge, namespace: ingress, sectionName: tls }]
  issuerRef: { name: public, kind: ClusterIssuer }
gateway: { autoscaling: { enabled: true } }
registry: { enabled: true }
rest: { enabled: true }
podMonitor: { enabled: true, labels: { release: prometheus } }
networkPolicy:
  clientsFrom: [{ podSelector: { matchLabels: { kafka: client } } }]
  egress: [{ ports: [{ port: 4318 }] }]
