// The shop's customers. They have a clock of their own, so that windows do not depend on the machine's speed.
import { randomBytes } from "node:crypto";
import { crc32 } from "node:zlib";
import type { SeededRandom } from "@moldau/base";
import { eventually, simulateDelay } from "@moldau/e2e-support";
import type { Shop } from "./shop";

const STEP_MS = 37_000;
/** The clock starts so far in the past that it never reaches the present, and changelogs keep its records. */
const HISTORY_MS = 23 * 3_600_000;
const CLICKS_PER_STEP = 6;
const CLICK_PARTITIONS = 3;
const NAMES = ["Ada", "Žofie", "O'Neill", "李", 'Bob "B" 🙂'];
const PRODUCTS = ["tea", "kettle", "piano"];

interface Checkout {
  id: number;
  customer: string;
  cents: number;
}

const newTraceId = () => randomBytes(16).toString("hex");
const traceparentOf = (traceId?: string) => `00-${traceId ?? newTraceId()}-${"cd".repeat(8)}-${traceId ? "01" : "00"}`;

export class Traffic {
  private nowMs = Math.floor((Date.now() - HISTORY_MS) / 1000) * 1000;
  private customers = 0;
  // The bank is busy for order 20, and declines order 30.
  private lastOrder = 10;
  private lastClick = 0;
  private readonly unpaid: Checkout[] = [];
  private readonly paid: number[] = [];
  private readonly unsentClicks: string[] = [];
  private readonly unsentCheckouts: Checkout[] = [];

  constructor(
    private readonly shop: Shop,
    private readonly random: SeededRandom,
  ) {}

  /** Keeps all inputs busy before, during and after an operation. */
  async during(operation: () => Promise<unknown>): Promise<void> {
    let isOver = false;
    const repeat = async (action: () => Promise<void>) => {
      // A slow machine must not get more traffic without bound.
      for (let pauseMs = 400; !isOver; pauseMs *= 1.05) await action().then(() => simulateDelay(pauseMs));
    };
    await this.advance(1);
    await Promise.all([
      simulateDelay(500 + this.random.below(1_000))
        .then(operation)
        .finally(() => (isOver = true)),
      repeat(() => this.advance(1)),
      repeat(() => this.sendClicks()),
      repeat(() => this.sendCheckouts()),
    ]);
  }

  /** Changes the database. The clicks and checkouts of these steps wait for `send`. */
  async advance(steps: number): Promise<void> {
    for (let step = 0; step < steps; step++) {
      this.nowMs += STEP_MS;
      await this.sql("BEGIN");
      await this.changeOrders();
      await this.placeOrders();
      await this.click();
      await this.sql("COMMIT");
    }
  }

  async send(): Promise<void> {
    await Promise.all([this.sendClicks(newTraceId()), this.sendCheckouts()]);
  }

  /** A guest buys something without an order in the database. Returns the id of its trace. */
  async tracedCheckout(): Promise<string> {
    // The bank declines no odd number.
    const checkout = { id: 1_000_001 + 2 * this.lastOrder, customer: "guest", cents: 100 };
    const traceId = newTraceId();
    await this.sql("INSERT INTO input.checkouts VALUES ($1, $2, $3)", ...Object.values(checkout));
    await this.post([checkout], traceId);
    return traceId;
  }

  /** Returns the id of their trace. They are large, because a gateway inspects small batches in the requests that it samples by chance. */
  async tracedClicks(): Promise<string> {
    const traceId = newTraceId();
    await this.click("Mozilla ".repeat(20_000));
    await this.sendClicks(traceId);
    return traceId;
  }

  async sendClicks(traceId?: string): Promise<void> {
    const { machine, cluster, user } = this.shop;
    const input = this.unsentClicks.splice(0).join("");
    if (input === "") return;
    const options = ["-P", "-E", "-t", "clicks", "-K", "|", "-z", "lz4", "-X", "enable.idempotence=true"];
    await machine.run([...cluster.kcat(user), ...options, "-H", `traceparent=${traceparentOf(traceId)}`], { input });
  }

  private async sendCheckouts(): Promise<void> {
    const checkouts = this.unsentCheckouts.splice(0);
    if (checkouts.length > 0) await eventually(() => this.post(checkouts), { intervalMs: 1_000 });
  }

  private async post(checkouts: readonly Checkout[], traceId?: string): Promise<void> {
    const headers = { traceparent: traceparentOf(traceId), "content-type": "application/vnd.kafka.avro.v2+json" };
    const body = { value_schema_id: 1, records: checkouts.map((value) => ({ value })) };
    const { text } = await this.shop.request(this.shop.user, "rest", "/topics/orders", body, headers);
    expect(JSON.parse(text)).toMatchObject({ offsets: checkouts.map(() => ({ error: null })) });
  }

  /** Only inserts rows, so that it can also fill the tables before their snapshot. */
  async placeOrders(): Promise<void> {
    const { random } = this;
    if (this.customers === 0 || random.chance(0.2)) {
      const postalCode = random.chance(0.2) ? null : `0${1000 + random.below(9000)}`;
      await this.sql("INSERT INTO customers VALUES ($1, $2, $3)", ++this.customers, random.pick(NAMES), postalCode);
    }
    for (let count = 1 + random.below(3); count > 0; count--) {
      const id = ++this.lastOrder;
      const products = PRODUCTS.slice(random.below(PRODUCTS.length));
      const price = id % 17 === 0 ? 0 : 1 + random.below(random.pick([1_000, 16_000_000]));
      const cents = 2 * price * products.length;
      const order = [id, 1 + random.below(this.customers), random.below(3), cents / 100, new Date(this.nowMs)];
      await this.sql("INSERT INTO orders VALUES ($1, $2, date '2024-02-28' + $3::int, $4, false, $5)", ...order);
      await this.sql("INSERT INTO items SELECT $1, unnest($2::text[]), 2, $3", id, products, price / 100);
      if (id % 10 === 0 || random.chance(0.8)) this.unpaid.push({ id, customer: random.pick(NAMES), cents });
    }
  }

  private async changeOrders(): Promise<void> {
    const { random, paid, unpaid } = this;
    const update = (id: number, change: string) =>
      this.sql(`UPDATE orders SET ${change}, changed_at = $2 WHERE id = $1`, id, new Date(this.nowMs));
    if (paid.length > 0 && random.chance(0.6)) {
      const [id] = paid.splice(random.below(paid.length), 1) as [number];
      if (random.chance(0.3)) await this.sql("DELETE FROM orders WHERE id = $1", id);
      else await update(id, random.pick(["total = total * 0.9", "booked_on = booked_on + 1", "customer_id = 1"]));
    }
    for (const checkout of unpaid.filter(({ id }) => id % 10 === 0 || random.chance(0.4))) {
      unpaid.splice(unpaid.indexOf(checkout), 1);
      paid.push(checkout.id);
      await update(checkout.id, "paid = true");
      await this.sql("INSERT INTO input.checkouts VALUES ($1, $2, $3)", checkout.id, checkout.customer, checkout.cents);
      this.unsentCheckouts.push(checkout);
    }
  }

  /** librdkafka sends a batch uncompressed unless compression makes it smaller, which `browser` ensures. */
  private async click(browser = "Mozilla ".repeat(20)): Promise<void> {
    for (let count = 0; count < CLICKS_PER_STEP; count++) {
      const visitor = `visitor-${this.random.below(25)}`;
      const [id, page, atMs] = [++this.lastClick, this.random.pick(PRODUCTS), this.nowMs];
      // This is librdkafka's default partitioner.
      const partition = crc32(visitor) % CLICK_PARTITIONS;
      await this.sql("INSERT INTO input.clicks VALUES ($1, $2, $3, $4, $5)", id, visitor, page, atMs, partition);
      this.unsentClicks.push(`${visitor}|${JSON.stringify({ id, page, atMs, browser })}\n`);
    }
  }

  private sql(text: string, ...values: unknown[]) {
    return this.shop.source.query(text, values);
  }
}
