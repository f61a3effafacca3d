image: { repository: registry.example/moldau }
openShift: true
config: { log.message.timestamp.after.max.ms: "9223372036854775807", log.retention.bytes: 10000000000000000 }
pods:
  serviceAccountName: moldau
  env: [{ name: NODE_OPTIONS, value: --use-openssl-ca }]
broker:
  env: [{ name: ZONE, value: basement }]
