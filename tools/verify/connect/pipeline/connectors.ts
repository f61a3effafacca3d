import type { Servers } from "./servers";

export const TOPIC = "bank.public.accounts";
export const PARTITIONS = 4;
export const SOURCE = "source";
export const SINKS = ["mysql", "s3", "search"];

/** The configuration of each connector, by name. All use the worker's default converter, JSON with schemas. */
export function connectorsOf({ postgres, mysql, minio, search }: Servers) {
  const unwrap = { transforms: "unwrap", "transforms.unwrap.type": "io.debezium.transforms.ExtractNewRecordState" };
  return {
    mysql: {
      "connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector",
      topics: TOPIC,
      "connection.url": `jdbc:mysql://${mysql.host}:${mysql.port}/test?allowPublicKeyRetrieval=true`,
      "connection.user": mysql.user,
      "connection.password": mysql.password,
      "table.name.format": "accounts",
      "insert.mode": "upsert",
      "pk.mode": "record_key",
      "delete.enabled": true,
      "auto.create": true,
    },
    s3: {
      "connector.class": "io.confluent.connect.s3.S3SinkConnector",
      topics: TOPIC,
      ...minio.sinkConfig,
      "format.class": "JsonFormat",
      "json.decimal.format": "NUMERIC",
      "flush.size": 10_000,
      "rotate.schedule.interval.ms": 3_000,
      timezone: "UTC",
      ...unwrap,
      "transforms.unwrap.delete.tombstone.handling.mode": "rewrite",
      "transforms.unwrap.add.fields": "op",
    },
    search: {
      "connector.class": "io.confluent.connect.elasticsearch.ElasticsearchSinkConnector",
      topics: TOPIC,
      "connection.url": search.url,
      "behavior.on.null.values": "delete",
      ...unwrap,
      "transforms.unwrap.delete.tombstone.handling.mode": "tombstone",
    },
    [SOURCE]: {
      "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
      "database.hostname": postgres.host,
      "database.port": postgres.port,
      "database.user": postgres.user,
      "database.password": postgres.password,
      "database.dbname": "postgres",
      "topic.prefix": "bank",
      "exactly.once.support": "required",
    },
  };
}
