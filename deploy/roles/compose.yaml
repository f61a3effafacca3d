# A secured cluster with each role in containers of its own. docs/operations/roles.md builds the images, and walks through it.
# The service `init` writes a folder for each node into ./cluster, and each container mounts only its own folder.
name: moldau-roles

x-container: &container
  pull_policy: never
  # The folders are private, so the containers run as their owner.
  user: ${OWNER:?write your user id and group id into the file .env, such as OWNER=1000:1000}
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  command: [/node]
  environment: &environment
    OTEL_EXPORTER_OTLP_ENDPOINT: http://collector:4318
  restart: unless-stopped
  # A node hands over its work before it stops.
  stop_grace_period: 1m

x-controller: &controller
  <<: *node
  image: moldau-roles-controller

x-broker: &broker
  <<: *node
  image: moldau-roles-broker

# Without create_host_path, a start before `init` fails, and leaves no empty folders behind.
x-folder: &folder { type: bind, target: /node, bind: { create_host_path: false } }

services:
  init:
    <<: *container
    image: moldau-roles-moldau
    profiles: [init]
    network_mode: none
    working_dir: /work
    volumes: [".:/work"]
    command: >
      init --no-profile --controllers controller-1,controller-2,controller-3 --brokers broker-1,broker-2,broker-3
      --coordinators coordinator --gateways gateway

  controller-1:
    <<: *controller
    volumes: [{ <<: *folder, source: ./cluster/controller-101 }]
  controller-2:
    <<: *controller
    volumes: [{ <<: *folder, source: ./cluster/controller-102 }]
  controller-3:
    <<: *controller
    volumes: [{ <<: *folder, source: ./cluster/controller-103 }]

  broker-1:
    <<: *broker
    volumes: [{ <<: *folder, source: ./cluster/broker-1 }]
  broker-2:
    <<: *broker
    volumes: [{ <<: *folder, source: ./cluster/broker-2 }]
  broker-3:
    <<: *broker
    volumes: [{ <<: *folder, source: ./cluster/broker-3 }]

  # Coordinators and gateways store nothing and need no id, so --scale can start more of them from one folder. Other nodes reach
  # each container by its own host name, and clients reach any gateway by the name of the service, as through a load balancer.
  coordinator:
    <<: *node
    image: moldau-roles-coordinator
    environment: { <<: *environment, MOLDAU_ADVERTISED_LISTENERS: "RPC://:19092" }
    volumes: [{ <<: *folder, source: ./cluster/coordinator-1, read_only: true }]
  gateway:
    <<: *node
    image: moldau-roles-gateway
    environment: { <<: *environment, MOLDAU_ADVERTISED_LISTENERS: "SASL_SSL://gateway:9092,RPC://:19092" }
    volumes: [{ <<: *folder, source: ./cluster/gateway-1, read_only: true }]

  collector:
    image: otel/opentelemetry-collector:0.165.0
    volumes: ["./collector.yaml:/etc/otelcol/config.yaml:ro"]

  # The moldau command, as the administrator: docker compose run --rm client topic list
  client: &client
    <<: *container
    image: moldau-roles-moldau
    profiles: [clients]
    environment: { XDG_CONFIG_HOME: /config, MOLDAU_PROFILE: client }
    volumes: [{ <<: *folder, source: ./cluster/admin, target: /config/moldau/profiles, read_only: true }]
  # It sends the numbers from 0 on.
  producer:
    <<: *client
    command: >
      kafka-producer-perf-test --topic orders --payload-monotonic --num-records 10000000 --throughput 50
      --producer-props bootstrap.servers=gateway:9092
  consumer:
    <<: *client
    command: consume orders --group billing
