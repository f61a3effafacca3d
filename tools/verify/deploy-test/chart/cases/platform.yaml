image: { repository: registry.example/moldau }
security: { certificates: operator }
operator:
  enabled: true
  namespaces:
    bank: { tenant: { limits: { partitions: 500 } } }
  namespaceSelector: { matchLabels: { kafka: moldau } }
  selected: { tenant: true }
  podPatch: { spec: { priorityClassName: platform } }
pods:
  cpuLimit: 2
broker:
  cpuLimit: 4
  containers: [{ name: agent, image: registry.example/agent }]
  initContainers: [{ name: prepare, image: registry.example/agent }]
  podPatch:
    spec:
      runtimeClassName: fast
      topologySpreadConstraints: { $patch: delete }
      containers:
        - name: broker
          livenessProbe: { failureThreshold: 12 }
          env: [{ name: TZ, value: UTC }]
