# Brokers of bitnami/kafka without ids, as "docker compose up --scale" starts them.
services:
  zookeeper: { extends: { file: zookeeper.yaml, service: zookeeper } }
  kafka:
    image: ${IMAGE}
    deploy: { replicas: 3 }
    environment:
      KAFKA_CFG_ZOOKEEPER_CONNECT: zookeeper:2181
      ALLOW_PLAINTEXT_LISTENER: "yes"
