import { createAdmin, createConsumer } from "@moldau/client";
import { parseJson } from "@moldau/connect";
import type { PostgresServer } from "../../../support/connect/postgres-server";

/** A connector whose database, slot and publication are called `name`. */
function connectorConfig(server: PostgresServer, name: string): Record<string, string> {
  return {
    "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
    "database.hostname": server.host,
    "database.port": String(server.port),
    "database.user": server.user,
    "database.password": server.password,
    "database.dbname": name,
    "plugin.name": "pgoutput",
    "slot.name": name,
    "publication.name": name,
    "topic.prefix": name,
  };
}

/** It may return a line about what it measured. */
export type Check = (server: PostgresServer) => Promise<string | void>;

let databases = 0;

/** A new database with these tables, and the configuration of a connector for it. */
export async function prepare(server: PostgresServer, tables: string) {
  const database = `db${++databases}`;
  await server.query(`CREATE DATABASE ${database}`);
  const sql = (statements: string) => server.query(statements, database);
  await sql(tables);
  return { database, sql, config: connectorConfig(server, database) };
}

export interface TopicEvent {
  readonly key: unknown;
  readonly value: unknown;
  readonly headers: Record<string, unknown>;
}

/** Follows a topic of JSON records with one partition, and skips aborted transactions. */
export async function followTopic(bootstrap: string[], topic: string) {
  const admin = createAdmin({ bootstrap });
  await admin.createTopic({ name: topic, partitions: 1 });
  await admin.close();
  const consumer = createConsumer({ bootstrap, groupId: topic, offsetReset: "earliest", isolation: "read_committed" });
  await consumer.subscribe([topic]);
  const events: TopicEvent[] = [];
  const parse = (bytes: Uint8Array | null) => bytes && parseJson(Buffer.from(bytes).toString());
  return {
    events,
    async poll(this: void): Promise<TopicEvent[]> {
      for (const { key, value, headers } of await consumer.poll(200)) {
        const texts = headers.map(({ name, value }) => [name, value && Buffer.from(value).toString()] as const);
        events.push({ key: parse(key), value: parse(value), headers: Object.fromEntries(texts) });
      }
      return events;
    },
    close: () => consumer.close(),
  };
}

/**
 * Sends all records of a connector to one topic, so that their order can be compared too. Values name their own
 * topic.
 */
export function routeTo(topic: string): Record<string, string> {
  return {
    transforms: "origin,route",
    "transforms.origin.type": "org.apache.kafka.connect.transforms.InsertField$Value",
    "transforms.origin.topic.field": "topic",
    "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter",
    "transforms.route.regex": ".*",
    "transforms.route.replacement": topic,
  };
}
