# A real ZooKeeper for the other files, from this machine's Java and the jars in ZOOKEEPER_JARS. It loses its data on "down".
services:
  zookeeper:
    image: ${IMAGE}
    volumes: ["${JAVA_HOME}:/java:ro", "${ZOOKEEPER_JARS}:/jars:ro"]
    command:
      - /java/bin/java
      - -XX:TieredStopAtLevel=1
      - -XX:+UseSerialGC
      - -Dzookeeper.admin.enableServer=false
      - --class-path=/jars/*
      - org.apache.zookeeper.server.ZooKeeperServerMain
      - "2181"
      - /tmp/zookeeper
    healthcheck: { test: [CMD, "true"], interval: 3s }
    stop_grace_period: 0s
