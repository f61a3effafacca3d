image: { repository: registry.example/moldau }
apply:
  files:
    orders.yaml: |
      { apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: { name: orders } }
  configMap: more-resources
  secrets: [billing]
  args: [--prune]
