// Reads each output with the tools of its users, as the lines of its view in model.sql.
import { DuckDBInstance } from "@duckdb/node-api";
import { ADMIN } from "./cluster";
import type { Shop } from "./shop";

type Fields = Record<string, string | number>;

const REMINDER_DELAY_MS = 2_000;

const lineOf = (fields: Fields) => Object.values(fields).join(" ");

const table = (name: string) => async (shop: Shop) =>
  (await shop.reports.query<{ line: string }>(`SELECT to_jsonb(t)::text AS line FROM ${name} t`)).rows.map(
    ({ line }) => line,
  );

function printed(shop: Shop, prefix: string): Fields[] {
  return shop.printed.flatMap((line) =>
    line.startsWith(prefix) ? [JSON.parse(line.slice(prefix.length)) as Fields] : [],
  );
}

export async function readTopic({ machine, cluster }: Shop, topic: string) {
  const lines = (await machine.run([...cluster.kcat(ADMIN), "-C", "-e", "-J", "-t", topic])).split("\n").slice(0, -1);
  return lines.map((line) => {
    const record = JSON.parse(line) as { partition: number; offset: number; key: string; payload: string };
    return { ...record, value: JSON.parse(record.payload) as Fields };
  });
}

/** Evaluates an expression for each row of the Parquet files. */
async function readLake({ machine, lakeFolder }: Shop, expression: string): Promise<string[]> {
  const files = machine.path("lake", lakeFolder, "shop.public.orders/*/shop*.parquet");
  const instance = await DuckDBInstance.create();
  const connection = await instance.connect();
  try {
    const query = `SELECT ${expression} FROM read_parquet($1, union_by_name = true)`;
    return (await connection.runAndReadAll(query, [files])).getRows().map(([line]) => line as string);
  } finally {
    connection.closeSync();
    instance.closeSync();
  }
}

export const OUTPUTS = {
  receipts: (shop) => printed(shop, "/receipts ").map(lineOf),
  letters: (shop) =>
    printed(shop, "/letters ").map(
      ({ order, waitedMs }) => `${order} ${Number(waitedMs) >= REMINDER_DELAY_MS ? "delayed" : `after ${waitedMs} ms`}`,
    ),
  sessions: (shop) => printed(shop, "session ").map(lineOf),
  customers: table("customers"),
  orders: table("orders"),
  items: table("items"),
  revenue: table("revenue"),
  lake: (shop) =>
    readLake(
      shop,
      "concat_ws(' ', id, customer_id, strftime(booked_on, '%Y-%m-%d'), total, paid, epoch(changed_at)::bigint)",
    ),
  declined: async (shop) => (await readTopic(shop, "dlq.payments")).map(({ value }) => lineOf(value)),
  clicks: async (shop) =>
    (await readTopic(shop, "clicks")).map(({ key, value, partition }) =>
      [value.id, key, value.page, value.atMs, partition].join(" "),
    ),
} satisfies Record<string, (shop: Shop) => string[] | Promise<string[]>>;

export type Output = keyof typeof OUTPUTS;
