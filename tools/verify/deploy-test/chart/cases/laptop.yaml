image: { repository: moldau }
security: { enabled: false }
controller: { replicas: 1 }
broker: { replicas: 1, cpu: 250m, memory: 1Gi, storage: { size: 5Gi } }
coordinator: { replicas: 1 }
gateway: { replicas: 1, cpu: 250m, autoscaling: { enabled: true, metric: cpu } }
registry: { enabled: true, replicas: 1 }
external: { type: NodePort, host: 192.0.2.1 }
networkPolicy: { enabled: false }
