// Programs in JavaScript put any value into a message, which the generators of TypeScript never do.
import { createAdmin } from "@moldau/client";
import type { Message } from "kafkajs";
import type { Library } from "../../kafkajs/libraries";
import { readCommitted } from "../../sql/deployment/read-committed";

const VALUES: readonly unknown[] = [
  ...[undefined, null, true, 0, 1.5, NaN, 7n, "", "0"],
  ...[new Date(1), new URL("https://example.org/"), [], ["a", "b"], [1, 2], {}, { a: 1 }, new Map([[1, 2]])],
  ...[Uint8Array.of(1, 2), Uint16Array.of(258), Uint8Array.of(1, 2).buffer, { toString: () => "text" }],
];

export const UNTYPED_MESSAGES = VALUES.flatMap((value) => [
  { key: value, value: "v" },
  { value },
  { value: "v", headers: { h: value } },
  { value: "v", partition: value },
]) as Message[];

/** Sends messages to a new topic with one partition. */
export class Sender {
  private readonly topic = crypto.randomUUID();
  private readonly admin;
  private readonly producer;
  private count = 0;

  constructor(library: Library, brokers: string[]) {
    this.admin = createAdmin({ bootstrap: brokers });
    this.producer = new library.Kafka({ brokers, logLevel: 0, connectionTimeout: 30_000 }).producer();
  }

  async open(): Promise<void> {
    await this.admin.createTopic({ name: this.topic, partitions: 1 });
    await this.producer.connect();
  }

  /** Returns the records that the send has written. */
  async send(message: Message): Promise<object[]> {
    await this.producer.send({ topic: this.topic, messages: [message] });
    const records = (await readCommitted(this.admin, this.topic)).slice(this.count);
    this.count += records.length;
    const hex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString("hex");
    return records.map(({ key, value, headers }) => ({
      key: hex(key),
      value: hex(value),
      headers: headers.map((header) => [header.name, hex(header.value)]),
    }));
  }

  async close(): Promise<void> {
    await Promise.all([this.producer.disconnect(), this.admin.close()]);
  }
}
