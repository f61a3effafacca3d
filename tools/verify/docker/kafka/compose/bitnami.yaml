# For bitnami/kafka, with its user, its volume and its variables for SASL.
services:
  kafka:
    image: ${IMAGE}
    user: "1001"
    environment:
      KAFKA_CFG_NODE_ID: 0
      KAFKA_CFG_PROCESS_ROLES: controller,broker
      KAFKA_CFG_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093,CLIENT://:9094
      KAFKA_CFG_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,CLIENT://kafka:9094
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CLIENT:SASL_PLAINTEXT
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: 0@kafka:9093
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CLIENT_USERS: alice
      KAFKA_CLIENT_PASSWORDS: alice-secret
    volumes: ["data:/bitnami"]
    healthcheck:
      { test: [CMD, kafka-topics.sh, --bootstrap-server, "localhost:9092", --list], interval: 3s, timeout: 1m }
volumes:
  data:
