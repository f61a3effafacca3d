// The well-behaved team. It has no limits, and keeps using everything that the other team exhausts.
import { type ClientOptions, createAdmin, createConsumer, createProducer } from "@moldau/client";
import { quietPeriod, until } from "@moldau/e2e-support";
import { PASSWORD } from "../tenant-administration/secured-cluster";
import type { Neighbour } from "./judge";

const SEND_EVERY_MS = 10;
const MANAGE_EVERY_MS = 700;

export async function startQuietTeam(client: ClientOptions, prefix: string) {
  const admin = createAdmin(client);
  await admin.createTopic({ name: "payments", partitions: 1, replicationFactor: 2 });
  const producer = createProducer({ ...client, lingerMs: 0 });
  const consumer = createConsumer({ ...client, groupId: "ledger", offsetReset: "earliest" });
  await consumer.subscribe(["payments"]);
  const seen = { errors: [] as string[], sent: [] as string[], received: [] as string[] };
  let latenciesMs: number[] = [];
  let isWriting = true;
  let isReading = true;

  async function repeat(goesOn: () => boolean, pauseMs: number, step: (round: number) => Promise<void>): Promise<void> {
    for (let round = 0; goesOn(); round++) {
      await step(round).catch((error: Error) => seen.errors.push(error.message));
      await quietPeriod(pauseMs);
    }
  }
  async function send(round: number): Promise<void> {
    const startedMs = performance.now();
    seen.sent.push(String(round));
    await producer.send({ topic: "payments", value: String(round) });
    latenciesMs.push(performance.now() - startedMs);
  }
  async function read(): Promise<void> {
    for (const { value } of await consumer.poll(200)) seen.received.push(String(value));
  }
  async function manage(round: number): Promise<void> {
    const name = `report-${round}`;
    await admin.createTopic({ name, partitions: 1, replicationFactor: 1 });
    await admin.commitOffsets(name, [{ topic: "payments", partition: 0, offset: 0 }]);
    await admin.fenceProducer(name);
    const user = prefix + name;
    const rule = {
      resourceType: "topic",
      patternType: "literal",
      host: "*",
      operation: "read",
      permission: "allow",
    } as const;
    const results = [
      ...(await admin.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-512", password: PASSWORD }])),
      ...(await admin.createAcls([{ ...rule, resourceName: name, principal: `User:${user}` }])),
    ];
    for (const { error } of results) if (error) throw error as Error;
    await admin.deleteTopic(name);
  }

  const writing = [repeat(() => isWriting, SEND_EVERY_MS, send), repeat(() => isWriting, MANAGE_EVERY_MS, manage)];
  const reading = repeat(() => isReading, 0, read);
  await until(
    () => `the first record arrives: ${seen.errors.join()}`,
    () => seen.received.length > 0,
  );
  return {
    findings: async () => (await admin.describePipeline())!.findings,
    errors: (): readonly string[] => seen.errors,
    /** The times from a send to its acknowledgement, since the last call. */
    takeLatenciesMs(): number[] {
      const taken = latenciesMs;
      latenciesMs = [];
      return taken;
    },
    async stop(): Promise<Neighbour> {
      isWriting = false;
      await Promise.all(writing);
      // The judge reports what has not arrived by then.
      await until("all records arrive", () => seen.received.length >= seen.sent.length).catch(() => undefined);
      isReading = false;
      await reading;
      await Promise.all([admin.close(), producer.close(), consumer.close()]);
      return seen;
    },
  };
}
