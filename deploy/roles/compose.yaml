# Each role in containers of its own, with its own image. docs/deploy-roles.md builds the images, and walks through it.
# The cluster has no authentication, so it publishes no ports; clients run in the service `client`.
name: moldau-roles

x-settings: &settings
  MOLDAU_CONTROLLER_QUORUM_VOTERS: 101@controller-1:19092,102@controller-2:19092,103@controller-3:19092
  MOLDAU_LISTENERS: RPC://:19092
  MOLDAU_CLUSTER_INSECURE: "true"
  OTEL_EXPORTER_OTLP_ENDPOINT: http://collector:4318

x-node: &node
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  # A node hands over its work before it stops.
  stop_grace_period: 1m

x-controller: &controller
  <<: *node
  image: moldau-roles-controller

x-controller-settings: &controller-settings
  <<: *settings
  MOLDAU_METADATA_LOG_DIR: /var/lib/moldau/metadata
  MOLDAU_DEFAULT_REPLICATION_FACTOR: 3
  MOLDAU_MIN_INSYNC_REPLICAS: 2

x-broker: &broker
  <<: *node
  image: moldau-roles-broker

x-broker-settings: &broker-settings
  <<: *settings
  MOLDAU_LOG_DIRS: /var/lib/moldau/data
  MOLDAU_MIN_INSYNC_REPLICAS: 2

services:
  # Controllers and brokers have state, so each has an id, a host name and a volume.
  controller-1:
    <<: *controller
    hostname: controller-1
    environment: { <<: *controller-settings, MOLDAU_NODE_ID: 101 }
    volumes: ["controller-1:/var/lib/moldau"]
  controller-2:
    <<: *controller
    hostname: controller-2
    environment: { <<: *controller-settings, MOLDAU_NODE_ID: 102 }
    volumes: ["controller-2:/var/lib/moldau"]
  controller-3:
    <<: *controller
    hostname: controller-3
    environment: { <<: *controller-settings, MOLDAU_NODE_ID: 103 }
    volumes: ["controller-3:/var/lib/moldau"]

  broker-1:
    <<: *broker
    hostname: broker-1
    environment: { <<: *broker-settings, MOLDAU_NODE_ID: 1 }
    volumes: ["broker-1:/var/lib/moldau"]
  broker-2:
    <<: *broker
    hostname: broker-2
    environment: { <<: *broker-settings, MOLDAU_NODE_ID: 2 }
    volumes: ["broker-2:/var/lib/moldau"]
  broker-3:
    <<: *broker
    hostname: broker-3
    environment: { <<: *broker-settings, MOLDAU_NODE_ID: 3 }
    volumes: ["broker-3:/var/lib/moldau"]

  # Coordinators and gateways store nothing and need no id, so --scale can add them.
  coordinator:
    <<: *node
    image: moldau-roles-coordinator
    environment: *settings
  gateway:
    <<: *node
    image: moldau-roles-gateway
    environment: { <<: *settings, MOLDAU_LISTENERS: "PLAINTEXT://:9092,RPC://:19092" }

  collector:
    image: otel/opentelemetry-collector:0.165.0
    volumes: ["./collector.yaml:/etc/otelcol/config.yaml:ro"]

  # The moldau command: docker compose run --rm client topic list
  client: &client
    image: moldau-roles-moldau
    pull_policy: never
    profiles: [clients]
    environment: { MOLDAU_BOOTSTRAP: "gateway:9092", MOLDAU_ADMIN: "gateway:9644" }
  # It sends the numbers from 0 on.
  producer:
    <<: *client
    command: >
      kafka-producer-perf-test --topic orders --payload-monotonic --num-records 10000000 --throughput 50
      --producer-props bootstrap.servers=gateway:9092
  consumer:
    <<: *client
    command: consume orders --group billing

volumes:
  controller-1:
  controller-2:
  controller-3:
  broker-1:
  broker-2:
  broker-3:
