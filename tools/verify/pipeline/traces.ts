// Each record is alone in the pipeline, so that its trace has all requests in full.
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Trace } from "@moldau/console-api";
import { basicAuthorization } from "@moldau/http-client";
import { eventually } from "../../support/cluster";
import { PostgresServer } from "../../support/connect/postgres-server";
import type { Checks } from "../../support/suites";
import type { Collector } from "./collector";
import { type Platform, SERVICES } from "./platform";
import { attributeOf, expectUnbroken, REQUEST, type Span, WRITE } from "./spans";

const TO_JOB = ["billing: process billable", "cashier: process payments"];
const TO_SINK = [...TO_JOB, "cashier: send receipts", "moldau-connect: process receipts", "moldau-connect: POST"];

const soon = <T>(check: () => T | Promise<T>) => eventually(check, { intervalMs: 500 });

/** Returns the id of the order's trace. */
async function order(platform: Platform, id: number): Promise<string> {
  const traceId = randomBytes(16).toString("hex");
  const headers = {
    traceparent: `00-${traceId}-${"cd".repeat(8)}-01`,
    "content-type": "application/vnd.kafka.avro.v2+json",
  };
  const body = { value_schema_id: 1, records: [{ value: { id, customer: "ada", cents: 100 } }] };
  expectSuccess(await platform.request("rest", "POST /topics/orders", body, headers));
  return traceId;
}

function expectSuccess({ status, text }: { status: number; text: string }): void {
  if (status >= 300) throw new Error(text);
}

function unbroken({ spans }: Collector, traceId: string, expected: string[][]): Promise<Span[]> {
  return soon(() => expectUnbroken(spans, traceId, expected));
}

function attemptsOf({ spans }: Collector, traceId: string): string[] {
  return spans
    .filter((span) => span.traceId === traceId && span.label === "cashier: process payments")
    .map((span) => `${attributeOf(span, "moldau.job.attempt")} ${span.status?.message ? "failed" : "ok"}`);
}

export const traceChecks: Checks<{ platform: Platform; collector: Collector }> = {
  async "an HTTP request keeps its trace through a retry to the sink's request"({ platform, collector }) {
    const traceId = await order(platform, 20);
    await platform.programs.get("mailer")!.printed(new RegExp(traceId));
    const path = [REQUEST, "moldau-sql: process orders", ...TO_SINK];
    const writes = [1, 2, 3, 5].map((length) => [...path.slice(0, length), ...WRITE]);
    const spans = await unbroken(collector, traceId, [
      path,
      [REQUEST, "moldau-registry: POST /subjects/:subject"],
      ...writes,
    ]);
    expect(attemptsOf(collector, traceId)).toEqual(["1 failed", "2 ok"]);

    const drawn = await platform.moldau("trace", "--id", traceId);
    const { parts, problems } = await platform.console<Trace>(`trace?id=${traceId}`);
    expect(problems).toEqual([]);
    for (const label of [
      "POST /topics/orders",
      "POST /subjects/:subject",
      "process orders (CSAS_BILLABLE_0)",
      "on the way to receipts",
      "POST (mailer)",
    ]) {
      expect(drawn).toContain(label);
      expect(parts.map((part) => part.label)).toContain(label);
    }
    return `${spans.length} spans in one tree\n${drawn}`;
  },

  async "a failing job keeps its trace through all attempts to its dead letter"({ platform, collector }) {
    const traceId = await order(platform, 30);
    await unbroken(collector, traceId, [
      [REQUEST, "moldau-sql: process orders", TO_JOB[0]!, "moldau-broker: dead letter"],
    ]);
    await soon(() => expect(attemptsOf(collector, traceId)).toEqual(["1 failed", "2 failed", "3 failed"]));
    expect(await platform.console("record?topic=dlq.payments&partition=0&offset=0")).toMatchObject({ traceId });
  },

  async "a database change keeps its trace to the sink's request"({ platform, collector }) {
    const database = await PostgresServer.start();
    try {
      await database.query("CREATE TABLE sales (id int PRIMARY KEY, customer text, cents int)");
      await database.query("INSERT INTO sales VALUES (1001, 'snapshot', 100)");
      const ksql = `CREATE STREAM sales (after STRUCT<id INT, customer STRING, cents INT>)
          WITH (kafka_topic = 'shop.public.sales', partitions = 1, value_format = 'JSON');
        INSERT INTO billable WITH (query_id = 'SALES') SELECT after->id AS id, after->customer AS customer, after->cents AS cents FROM sales;`;
      expectSuccess(await platform.request("sql", "POST /ksql", { ksql }));
      const config = {
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        "database.hostname": database.host,
        "database.port": `${database.port}`,
        "database.user": database.user,
        "database.password": database.password,
        "database.dbname": "postgres",
        "topic.prefix": "shop",
        "value.converter": "JsonConverter",
        "value.converter.schemas.enable": "false",
      };
      expectSuccess(await platform.request("connect", "PUT /connectors/sales/config", config));
      const mailer = platform.programs.get("mailer")!;
      await mailer.printed(/"snapshot"/);
      await database.query("INSERT INTO sales VALUES (1002, 'change', 100)");
      const [, traceId] = await mailer.printed(/"change".* --id (\w{32})/);
      const source = "moldau-connect: send shop.public.sales";
      const spans = await unbroken(collector, traceId!, [
        [source, "moldau-sql: process shop.public.sales", ...TO_SINK],
        [source, ...WRITE],
      ]);
      return `${spans.length} spans in one tree`;
    } finally {
      await platform.request("connect", "DELETE /connectors/sales");
      await platform.request("sql", "POST /ksql", { ksql: "TERMINATE SALES;" });
      await database.stop();
    }
  },

  async "the traces of a service need Describe on the cluster"({ platform }) {
    const file = join(platform.folder, "password");
    writeFileSync(file, "guest-password");
    await platform.moldau("user", "create", "guest", "--password-file", file);
    const expectStatus = async (authorization: string, status: number) => {
      for (const name of SERVICES)
        expect(
          await platform.request(name, "GET /moldau/traces?trace=none", undefined, { authorization }),
        ).toMatchObject({ status });
    };
    const guest = basicAuthorization("guest", "guest-password");
    await expectStatus("", 401);
    await soon(() => expectStatus(guest, 403));
    await platform.moldau("acl", "add", "--user", "guest", "--cluster", "--allow", "describe");
    await soon(() => expectStatus(guest, 200));
  },
};
