# A cluster for a laptop, with a schema registry, a REST proxy, SQL and Connect. It has no authentication, so its ports are published on loopback only.
#
#   npm pack --pack-destination deploy/image
#   docker compose -f deploy/compose.yaml up --build --wait
name: moldau

x-moldau: &moldau
  build: { context: image, dockerfile: Containerfile }
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

x-ready: &ready
  test: [CMD, node, -e, "fetch(process.env.READY_URL).then(({ ok }) => process.exit(ok ? 0 : 1))"]
  interval: 5s
  start_period: 60s

services:
  # Programs on this machine connect to 127.0.0.1:9092, other containers to moldau:29092.
  moldau:
    <<: *moldau
    environment:
      MOLDAU_LISTENERS: HOST://:9092,CONTAINERS://:29092,RPC://127.0.0.1:19092
      MOLDAU_ADVERTISED_LISTENERS: HOST://127.0.0.1:9092,CONTAINERS://moldau:29092
      MOLDAU_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,CONTAINERS:PLAINTEXT
      MOLDAU_CONSOLE_SCHEMA_REGISTRY_URL: http://registry:8081
      MOLDAU_CONSOLE_SQL_URL: http://sql:8088
      MOLDAU_CONSOLE_CONNECT_URL: http://connect:8083
      READY_URL: http://127.0.0.1:9644/readyz
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:9644:9644"]
    volumes: ["data:/var/lib/moldau"]
    healthcheck: *ready

  registry:
    <<: *moldau
    command: [registry, "--bootstrap=moldau:29092", "--listen=0.0.0.0:8081"]
    environment: { READY_URL: "http://127.0.0.1:8081/readyz" }
    ports: ["127.0.0.1:8081:8081"]
    healthcheck: *ready
    depends_on: { moldau: { condition: service_healthy } }

  rest:
    <<: *moldau
    command: [rest, "--bootstrap=moldau:29092", "--listen=0.0.0.0:8082", "--registry=http://registry:8081"]
    environment: { READY_URL: "http://127.0.0.1:8082/readyz" }
    ports: ["127.0.0.1:8082:8082"]
    healthcheck: *ready
    depends_on: { registry: { condition: service_healthy } }

  sql:
    <<: *moldau
    command: [sql, server, "--bootstrap=moldau:29092", "--listen=0.0.0.0:8088", "--state-dir=/var/lib/moldau"]
    environment:
      KSQL_KSQL_SCHEMA_REGISTRY_URL: http://registry:8081
      READY_URL: http://127.0.0.1:8088/readyz
    ports: ["127.0.0.1:8088:8088"]
    volumes: ["sql:/var/lib/moldau"]
    healthcheck: *ready
    depends_on: { registry: { condition: service_healthy } }

  connect:
    <<: *moldau
    command: [connect, worker, "--bootstrap=moldau:29092", "--listen=0.0.0.0:8083"]
    environment:
      CONNECT_GROUP_ID: moldau-connect
      CONNECT_CONFIG_STORAGE_TOPIC: _moldau-connect-configs
      CONNECT_OFFSET_STORAGE_TOPIC: _moldau-connect-offsets
      CONNECT_STATUS_STORAGE_TOPIC: _moldau-connect-status
      CONNECT_REST_ADVERTISED_HOST_NAME: connect
      READY_URL: http://127.0.0.1:8083/readyz
    ports: ["127.0.0.1:8083:8083"]
    healthcheck: *ready
    depends_on: { moldau: { condition: service_healthy } }

volumes:
  data:
  sql:
