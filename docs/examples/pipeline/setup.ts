// Creates the topics, the queue, the schema and the query. A second run changes nothing.
import { createAdmin } from "moldau/client";
import type { Platform } from "./platform";

const orderSchema = {
  type: "record",
  name: "Order",
  fields: [
    { name: "id", type: "int" },
    { name: "customer", type: "string" },
    { name: "cents", type: "int" },
  ],
};

const statements = `
  CREATE STREAM IF NOT EXISTS orders WITH (kafka_topic = 'orders', value_format = 'AVRO');
  CREATE STREAM IF NOT EXISTS billable WITH (kafka_topic = 'billable', value_format = 'JSON')
    AS SELECT id, customer, cents FROM orders WHERE cents > 0;`;

export async function setup({ client, call }: Platform): Promise<void> {
  await call("registry", "POST /subjects/orders-value/versions", { schema: JSON.stringify(orderSchema) });
  const admin = createAdmin(client);
  try {
    const existing = (await admin.describeTopics()).map(({ name }) => name);
    for (const name of ["orders", "receipts"]) if (!existing.includes(name)) await admin.createTopic({ name });
    await admin.createQueue({ name: "payments", attempts: 3, backoffMs: 200 });
  } finally {
    await admin.close();
  }
  await call("sql", "POST /ksql", { ksql: statements, streamsProperties: { "auto.offset.reset": "earliest" } });
}
