# The user of the shop's programs. Its password is the file shop/password in the folder of --secrets.
apiVersion: moldau/v1
kind: KafkaUser
metadata: { name: shop }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: orders }, operations: [Write] }
      - { resource: { type: topic, name: receipts }, operations: [Write] }
      - { resource: { type: topic, name: letters }, operations: [Write] }
      - { resource: { type: topic, name: billable }, operations: [Read] }
      - { resource: { type: topic, name: shop.public.orders }, operations: [Read] }
      - { resource: { type: topic, name: clicks }, operations: [Read, Write] }
      - { resource: { type: topic, name: payments }, operations: [Read, Write] }
      - { resource: { type: topic, name: reminders }, operations: [Read, Write] }
      - { resource: { type: topic, name: sessions }, operations: [Read, Write] }
      - { resource: { type: group, name: analytics }, operations: [Read] }
      - { resource: { type: group, name: billing }, operations: [Read] }
      - { resource: { type: group, name: dashboard }, operations: [Read] }
      - { resource: { type: group, name: payments }, operations: [Read] }
      - { resource: { type: group, name: reminders }, operations: [Read] }
      - { resource: { type: topic, name: analytics-, patternType: prefix }, operations: [All] }
      - { resource: { type: transactionalId, name: analytics-, patternType: prefix }, operations: [Write] }
      - { resource: { type: transactionalId, name: billing-, patternType: prefix }, operations: [Write] }
