import assert from "node:assert/strict";
import { type Admin, createProducer } from "@moldau/client";
import { simulateDelay } from "@moldau/e2e-support";

export const TOPIC = "orders";
export const PARTITIONS = 24;
const PAUSE_MS = 250;

/** Writes to all partitions at a steady pace. The busiest partitions get eight times the bytes of the quietest. */
export class Workload {
  /** Each round has written one acknowledged record to each partition. */
  rounds = 0;
  private isStopped = false;
  private readonly ended: Promise<unknown>;

  constructor(bootstrap: string[]) {
    this.ended = this.run(bootstrap).catch((error: unknown) => error);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    assert.ifError(await this.ended);
  }

  /** Each partition must have exactly its acknowledged records, in order. */
  async verify(admin: Admin): Promise<void> {
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const values: string[] = [];
      for (let offset = 0, before = -1; offset > before;) {
        const read = await admin.readRecords({ topic: TOPIC, partition, offset }, { bytesMax: 1 << 20 });
        for (const { value } of read.records) values.push(Buffer.from(value!).toString());
        [before, offset] = [offset, read.nextOffset];
      }
      assert.equal(values.length, this.rounds, `records in partition ${partition}`);
      assert.equal(
        values.findIndex((value, round) => value !== valueOf(partition, round)),
        -1,
      );
    }
  }

  private async run(bootstrap: string[]): Promise<void> {
    const producer = createProducer({ bootstrap });
    try {
      for (; !this.isStopped; this.rounds++) {
        const send = (_: unknown, partition: number) =>
          producer.send({ topic: TOPIC, partition, value: valueOf(partition, this.rounds) });
        await Promise.all([simulateDelay(PAUSE_MS), ...Array.from({ length: PARTITIONS }, send)]);
      }
    } finally {
      await producer.close();
    }
  }
}

function valueOf(partition: number, round: number): string {
  return `${partition}:${round}`.padEnd(1_000 * 2 ** (partition % 4), ".");
}
