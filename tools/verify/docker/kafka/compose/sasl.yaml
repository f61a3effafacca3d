# For cp-kafka with ZooKeeper and only a SASL listener. Its own start script writes the JAAS file and creates a user, and another
# container creates a second one. Without keys for its tokens, OAUTHBEARER cannot be served.
services:
  zookeeper: { extends: { file: zookeeper.yaml, service: zookeeper } }
  kafka:
    image: ${IMAGE}
    environment:
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_LISTENERS: SASL_PLAINTEXT://kafka:9094
      KAFKA_SECURITY_INTER_BROKER_PROTOCOL: SASL_PLAINTEXT
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
      KAFKA_OPTS: -Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf
    command:
      - bash
      - -ec
      - |
        echo 'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret"; };' > /etc/kafka/secrets/jaas.conf
        kafka-configs --zookeeper zookeeper:2181 --alter --add-config 'SCRAM-SHA-512=[password=own]' --entity-type users --entity-name bob
        exec /etc/confluent/docker/run
  users:
    image: ${IMAGE}
    profiles: [users]
    entrypoint: kafka-configs --zookeeper zookeeper:2181 --alter --entity-type users --entity-name ada --add-config
