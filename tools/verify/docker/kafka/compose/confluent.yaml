# For cp-kafka with ZooKeeper, cp-schema-registry and cp-kafka-rest, which all start at once.
services:
  zookeeper: { extends: { file: zookeeper.yaml, service: zookeeper } }
  kafka:
    image: ${IMAGE}
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,HOST://localhost:29092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE: "false"
      KAFKA_JMX_PORT: 9101
    volumes: ["data:/var/lib/kafka/data"]
    healthcheck: { test: nc -z localhost 29092, interval: 3s }
  registry:
    image: ${IMAGE}
    environment:
      SCHEMA_REGISTRY_HOST_NAME: registry
      SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL: zookeeper:2181
    healthcheck: { test: "curl -fs http://localhost:8081/subjects", interval: 3s }
  rest:
    image: ${IMAGE}
    environment:
      KAFKA_REST_HOST_NAME: rest
      KAFKA_REST_BOOTSTRAP_SERVERS: kafka:9092
      KAFKA_REST_SCHEMA_REGISTRY_URL: http://registry:8081
  # It runs no server, and must not make "up --wait" fail.
  tools:
    image: ${IMAGE}
    command: bash -c 'cub kafka-ready -b kafka:9092 1 300 && cub sr-ready registry 8081 300 && sleep infinity'
    init: true
    environment: { KAFKA_BROKER_ID: ignored, KAFKA_ZOOKEEPER_CONNECT: ignored }
volumes:
  data:
