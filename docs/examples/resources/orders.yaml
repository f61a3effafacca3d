# yaml-language-server: $schema=../../reference/resources.schema.json
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata: { name: orders }
spec:
  partitions: 2
  replicas: 3
  config:
    retention.ms: 2592000000
    min.insync.replicas: 2
---
apiVersion: moldau/v1
kind: KafkaSchema
metadata: { name: orders-value }
spec:
  file: order.avsc
  compatibility: FULL
  references: [{ name: shop.Customer, subject: customer }]
---
apiVersion: moldau/v1
kind: KafkaSchema
metadata: { name: customer }
spec:
  schema: |
    {"type": "record", "name": "shop.Customer", "fields": [{"name": "email", "type": "string"}]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata: { name: sample-users }
spec:
  class: DatagenConnector
  tasksMax: 1
  state: stopped
  config:
    quickstart: users
    kafka.topic: users
