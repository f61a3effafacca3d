# For debezium/kafka, debezium/connect, cp-kafka-connect, cp-ksqldb-server with its own worker, and cp-ksqldb-cli.
services:
  kafka:
    image: ${IMAGE}
    environment: { NODE_ID: 1, NODE_ROLE: combined, KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0 }
  debezium:
    image: ${IMAGE}
    environment: { BOOTSTRAP_SERVERS: "kafka:9092", CONFIG_STORAGE_TOPIC: configs, OFFSET_STORAGE_TOPIC: offsets }
  connect:
    image: ${IMAGE}
    environment:
      CONNECT_BOOTSTRAP_SERVERS: kafka:9092
      CONNECT_REST_ADVERTISED_HOST_NAME: connect
      CONNECT_GROUP_ID: connect
      CONNECT_CONFIG_STORAGE_TOPIC: connect-configs
      CONNECT_OFFSET_STORAGE_TOPIC: connect-offsets
      CONNECT_STATUS_STORAGE_TOPIC: connect-status
      CONNECT_VALUE_CONVERTER_SCHEMAS_ENABLE: "false"
      CONNECT_INTERNAL_KEY_CONVERTER: org.apache.kafka.connect.json.JsonConverter
      CONNECT_PLUGIN_PATH: /usr/share/java,/connectors
    command: bash -c 'confluent-hub install --no-prompt confluentinc/kafka-connect-datagen:latest && exec /etc/confluent/docker/run'
    healthcheck: { test: "curl -fsSL --retry 2 http://localhost:8083/connectors", interval: 3s }
  sql:
    image: ${IMAGE}
    environment:
      KSQL_BOOTSTRAP_SERVERS: kafka:9092
      KSQL_HOST_NAME: sql
      KSQL_CONNECT_GROUP_ID: sql
      KSQL_CONNECT_CONFIG_STORAGE_TOPIC: sql-configs
      KSQL_CONNECT_OFFSET_STORAGE_TOPIC: sql-offsets
      KSQL_CONNECT_STATUS_STORAGE_TOPIC: sql-status
  cli:
    image: ${IMAGE}
    entrypoint: /bin/sh
    tty: true
