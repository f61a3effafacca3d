# For cp-kafka with ZooKeeper and only a SASL listener. Its own start script writes the JAAS file.
services:
  kafka:
    image: ${IMAGE}
    environment:
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_LISTENERS: SASL_PLAINTEXT://kafka:9094
      KAFKA_SECURITY_INTER_BROKER_PROTOCOL: SASL_PLAINTEXT
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
      KAFKA_OPTS: -Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf
    command:
      - bash
      - -c
      - |
        echo 'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret"; };' > /etc/kafka/secrets/jaas.conf
        exec /etc/confluent/docker/run
