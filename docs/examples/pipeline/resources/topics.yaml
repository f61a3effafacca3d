apiVersion: moldau/v1
kind: KafkaTopic
metadata: { name: shop.public.customers }
spec: { partitions: 1, config: { cleanup.policy: compact } }
---
apiVersion: moldau/v1
kind: KafkaTopic
metadata: { name: shop.public.orders }
spec: { partitions: 1, config: { retention.ms: -1 } }
---
apiVersion: moldau/v1
kind: KafkaTopic
metadata: { name: shop.public.items }
spec: { partitions: 2, config: { cleanup.policy: compact } }
---
apiVersion: moldau/v1
kind: KafkaTopic
metadata: { name: clicks }
spec:
  partitions: 3
  config: { remote.storage.enable: true, local.retention.ms: 60000, retention.ms: -1 }
---
apiVersion: moldau/v1
kind: KafkaTopic
metadata: { name: sessions }
spec: { partitions: 2 }
---
apiVersion: moldau/v1
kind: KafkaQueue
metadata: { name: reminders }
spec: { partitions: 2, attempts: 5 }
---
apiVersion: moldau/v1
kind: KafkaTopic
metadata: { name: letters }
spec: { partitions: 1 }
