# A cluster that is restored from its bucket in a compatible store.
image: { repository: registry.example/moldau }
tieredStorage:
  url: s3://kafka/prod
  endpoint: https://s3.example.org:9000
  credentialsSecret: bucket-credentials
  encryptionSecret: bucket-key
  restore: true
  egress: [{ ports: [{ port: 9000 }] }]
