# Two brokers that could each create a cluster, and that have different names for one ZooKeeper.
services:
  zookeeper:
    extends: { file: zookeeper.yaml, service: zookeeper }
    networks: { default: { aliases: [zoo1] } }
  kafka:
    image: ${IMAGE}
    depends_on: [zookeeper]
    environment:
      {
        KAFKA_BROKER_ID: 0,
        KAFKA_ZOOKEEPER_CONNECT: "zookeeper:2181",
        KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka:9092",
      }
  kafka-2:
    image: ${IMAGE}
    depends_on: { kafka: { condition: service_healthy } }
    environment:
      {
        KAFKA_BROKER_ID: 1,
        KAFKA_ZOOKEEPER_CONNECT: "zoo1:2181",
        KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka-2:9092",
      }
