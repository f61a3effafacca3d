// A partner of the shop, which is a tenant of the same cluster, and the topic policies for both.
import { KafkaError } from "@moldau/base";
import { createAdmin, createConsumer, createProducer } from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { PARTNER } from "./cluster";
import type { Shop } from "./shop";

/** The shop has a topic with this name too. */
const TOPIC = "clicks";

const RESOURCES = `
apiVersion: moldau/v1
kind: KafkaTenant
metadata: { name: partner }
spec:
  limits: { partitions: 10 }
  users: [{ name: ${PARTNER.username}, admin: true }]
---
apiVersion: moldau/v1
kind: KafkaPolicy
metadata: { name: partner-retention }
spec: { tenant: partner, config: { retention.ms: { max: 604800000 } } }
---
apiVersion: moldau/v1
kind: KafkaPolicy
metadata: { name: sizes }
spec: { partitions: { max: 64 } }`;

export class Partner {
  private readonly sent: string[] = [];

  constructor(private readonly shop: Shop) {}

  async moveIn(): Promise<void> {
    this.shop.machine.write("resources/partner.yaml", RESOURCES);
    await this.shop.apply();
    await using admin = createAdmin(this.shop.cluster.clientOptions(PARTNER));
    await admin.createTopic({ name: TOPIC, partitions: 1 });
  }

  /** The partner sees only its own topic, with one record from each check, and is bound by its policy and its limit. */
  async check(): Promise<void> {
    const { sent } = this;
    const client = this.shop.cluster.clientOptions(PARTNER);
    await using admin = createAdmin(client);
    expect((await admin.listTopics()).map(({ name }) => name)).toEqual([TOPIC]);
    for (const [topic, reason] of [
      [{ configs: { "retention.ms": "-1" } }, "Policy 'partner-retention'"],
      [{ partitions: 65 }, "Policy 'sizes'"],
      [{ partitions: 10 }, "at most 10 partitions"],
    ] as const) {
      await expect(admin.createTopic({ name: "rejected", ...topic })).rejects.toMatchObject({
        code: KafkaError.POLICY_VIOLATION,
        message: expect.stringContaining(reason) as string,
      });
    }
    await using producer = createProducer(client);
    sent.push(`check ${sent.length}`);
    await producer.send({ topic: TOPIC, value: sent.at(-1)! });
    await using consumer = createConsumer(client);
    await consumer.assign([{ topic: TOPIC, partition: 0, offset: "earliest" }]);
    const read: string[] = [];
    await until("the partner has read its last record", async () => {
      for (const { value } of await consumer.poll(200)) read.push(Buffer.from(value!).toString());
      return read.includes(sent.at(-1)!);
    });
    expect(read).toEqual(sent);
  }
}
