// The workload: numbered payments, three queries, and their results as computed without the server.
import assert from "node:assert/strict";
import type { IncomingRecord } from "@moldau/client";

const ACCOUNTS = 50;
/** Sums exceed 2^53 after a few payments. */
const BASE_UNITS = 100_000_000_000_001n;
const WINDOW_MS = 60_000;
/** Recent, because retention deletes records by their timestamps. */
const FIRST_MS = Date.now() - 6 * 3_600_000;

/** The aggregation of `totals` needs a repartition topic; that of `minutes` uses the key of the stream. */
export const statementsOf = (name: string): string => `
  CREATE STREAM IF NOT EXISTS payments (shop STRING KEY, id INT, account STRING, units BIGINT, price DECIMAL(18, 2))
    WITH (kafka_topic='${name}', partitions=6, value_format='JSON');
  CREATE STREAM IF NOT EXISTS ids WITH (kafka_topic='${name}-ids', value_format='DELIMITED') AS SELECT shop, id FROM payments;
  CREATE TABLE IF NOT EXISTS totals WITH (kafka_topic='${name}-totals', value_format='DELIMITED') AS
    SELECT account, COUNT(*) AS n, SUM(units) AS units, SUM(price) AS price FROM payments GROUP BY account;
  CREATE TABLE IF NOT EXISTS minutes WITH (kafka_topic='${name}-minutes') AS
    SELECT shop, COUNT(*) AS n FROM payments WINDOW TUMBLING (SIZE 1 MINUTE) GROUP BY shop;`;

const decimal = (cents: number): string => `${Math.floor(cents / 100)}.${`${cents % 100}`.padStart(2, "0")}`;

export class Payments {
  count = 0;
  private readonly totals = new Map<string, { n: number; units: bigint; cents: number }>();
  private readonly minutes = new Map<string, number>();

  constructor(private readonly topic: string) {}

  next(): { topic: string; key: string; value: string; timestampMs: number } {
    const id = this.count++;
    const [shop, account] = [`shop-${id % 23}`, `account-${(7 * id) % ACCOUNTS}`];
    const [units, cents, timestampMs] = [BASE_UNITS + BigInt(id), 1 + (id % 997), FIRST_MS + 20 * id];
    const total = this.totals.get(account) ?? { n: 0, units: 0n, cents: 0 };
    this.totals.set(account, { n: total.n + 1, units: total.units + units, cents: total.cents + cents });
    const minute = `"${shop}",${timestampMs - (timestampMs % WINDOW_MS)}`;
    this.minutes.set(minute, (this.minutes.get(minute) ?? 0) + 1);
    const value = `{"id":${id},"account":"${account}","units":${units},"price":${decimal(cents)}}`;
    return { topic: this.topic, key: shop, value, timestampMs };
  }

  /** Compares the results of pull queries. */
  async checkState(rows: (sql: string) => Promise<string[]>): Promise<void> {
    const totals = this.totalsAsText().map(([account, values]) => `["${account}",${values}]`);
    assert.deepEqual((await rows("SELECT account, n, units, price FROM totals;")).sort(), totals.sort());
    const minutes = [...this.minutes].map(([minute, n]) => `[${minute},${n}]`);
    assert.deepEqual((await rows("SELECT shop, WINDOWSTART, n FROM minutes;")).sort(), minutes.sort());
  }

  /** Compares the committed records of the output topics. */
  async checkOutput(read: (topic: string) => Promise<IncomingRecord[]>): Promise<void> {
    const ids = (await read(`${this.topic}-ids`)).map(({ value }) => Number(String(value)));
    assert.equal(new Set(ids).size, ids.length, "a payment was copied twice");
    assert.equal(ids.length, this.count, "payments are missing from the copy");
    const latest = (await read(`${this.topic}-totals`)).map(({ key, value }) => [String(key), String(value)] as const);
    assert.deepEqual(new Map(latest), new Map(this.totalsAsText()));
  }

  private totalsAsText(): [account: string, values: string][] {
    return [...this.totals].map(([account, { n, units, cents }]) => [account, `${n},${units},${decimal(cents)}`]);
  }
}
