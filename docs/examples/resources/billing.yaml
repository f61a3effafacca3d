# yaml-language-server: $schema=../../reference/resources.schema.json
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: { name: billing }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - resource: { type: topic, name: orders }
        operations: [Read, Describe]
      - resource: { type: group, name: billing, patternType: prefix }
        operations: [Read]
  quotas: { consumerByteRate: 10485760 }
---
apiVersion: moldau/v1
kind: KafkaGroup
metadata: { name: billing }
spec:
  config: { consumer.session.timeout.ms: 50000 }
---
apiVersion: moldau/v1
kind: KafkaQueue
metadata: { name: invoices }
spec: { partitions: 1, attempts: 8, backoffMs: 0 }
---
apiVersion: moldau/v1
kind: KafkaAcl
metadata: { name: everybody }
spec:
  principal: "User:*"
  acls:
    - resource: { type: topic, name: invoices }
      operations: [Delete]
      type: deny
---
apiVersion: moldau/v1
kind: KafkaQuota
metadata: { name: imports }
spec:
  user: <default>
  clientId: import
  quotas: { producerByteRate: 1048576 }
