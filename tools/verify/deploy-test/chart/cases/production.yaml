image: { repository: registry.example/moldau }
broker: { replicas: 4 }
controller: { config: { moldau.balancer.mode: full } }
gateway: { replicas: 3, servicePerPod: true }
