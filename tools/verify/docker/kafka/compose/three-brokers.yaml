# Three brokers of cp-kafka that name only their ZooKeeper.
x-broker: &broker
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: 3
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0

services:
  zookeeper: { extends: { file: zookeeper.yaml, service: zookeeper } }
  kafka:
    image: ${IMAGE}
    environment: { <<: *broker, KAFKA_BROKER_ID: 1, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka:9092" }
    volumes: ["first:/var/lib/kafka/data"]
  kafka-2:
    image: ${IMAGE}
    environment: { <<: *broker, KAFKA_BROKER_ID: 2, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka-2:9092" }
    volumes: ["second:/var/lib/kafka/data"]
  kafka-3:
    image: ${IMAGE}
    environment: { <<: *broker, KAFKA_BROKER_ID: 3, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka-3:9092" }
    volumes: ["third:/var/lib/kafka/data"]
volumes: { first, second, third }
