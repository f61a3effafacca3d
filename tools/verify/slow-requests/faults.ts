import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { createConsumer, createProducer, createTransactionalProducer } from "@moldau/client";
import type { RequestCause } from "@moldau/console-api";
import { ApiKey, writeFetchRequest, Writer, writeRequestHeader } from "@moldau/protocol";
import { until } from "../../support/cluster";
import { COORDINATOR, FAULT_MS, GATEWAY, type Site } from "./site";

export interface Fault {
  readonly cause: RequestCause;
  readonly error?: string;
  /** A client id and a topic that must be listed as affected. */
  readonly client: string;
  readonly topic?: string;
  /** An API that must be listed. */
  readonly api?: string;
  /** The span that shows the wait. */
  readonly span?: string;
  prepare?(site: Site): Promise<unknown>;
  /** Returns the responsible node. */
  run(site: Site): Promise<number>;
}

const EARLIEST_LOCAL = -4;

async function write(site: Site, clientId: string, topic: string, sizes: readonly number[]): Promise<void> {
  await using producer = createProducer({ bootstrap: site.bootstrap, clientId, compression: "none" });
  for (const size of sizes) await producer.send({ topic, value: randomBytes(size) });
}

/** Lasts as long as the other faults. A single failure could be older than `--since` by the time that the command has started. */
async function keepFailing(attempt: () => Promise<void>): Promise<void> {
  for (let i = 0; i < 4; i++) await Promise.all([assert.rejects(attempt()), sleep(FAULT_MS / 3)]);
}

/** Opens a connection that does not read. */
async function connectTo(site: Site): Promise<Socket> {
  const { hostname, port } = new URL(`tcp://${site.bootstrap[0]}`);
  const socket = connect(Number(port), hostname).pause();
  site.sockets.push(socket.on("error", () => undefined));
  await once(socket, "connect");
  return socket;
}

/** Sends one fetch, and does not read its response. The connection stays open while the causes are listed. */
async function fetchWithoutReading(site: Site, clientId: string, maxBytes: number): Promise<number> {
  const socket = await connectTo(site);
  socket.write(fetchFrame(clientId, "pictures", maxBytes));
  await sleep(FAULT_MS);
  return GATEWAY;
}

/** Runs `work` a little after the syncs of some files have begun to wait, so that it waits less than its own time limits. */
async function whileHeld(site: Site, text: string, work: () => Promise<unknown>): Promise<void> {
  await Promise.all([site.holdSyncs(text), sleep(FAULT_MS / 4).then(work)]);
}

async function beginTransaction({ bootstrap }: Site, id: string) {
  const producer = createTransactionalProducer({ bootstrap, clientId: id, transactionalId: id });
  await producer.beginTransaction();
  return producer;
}

function fetchFrame(clientId: string, topic: string, maxBytes: number): Buffer {
  const apiVersion = 4;
  const writer = new Writer();
  writeRequestHeader(writer, { apiKey: ApiKey.Fetch, apiVersion, correlationId: 1, clientId });
  const topics = [{ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: maxBytes }] }];
  writeFetchRequest(writer, { replicaId: -1, maxWaitMs: 500, minBytes: 1, maxBytes, topics }, apiVersion);
  const frame = Buffer.concat([Buffer.alloc(4), writer.toBytes()]);
  frame.writeInt32BE(frame.length - 4);
  return frame;
}

export const faults: Readonly<Record<string, Fault>> = {
  "a frozen follower": {
    ...{ cause: "follower", client: "shop", topic: "orders", span: "wait for follower" },
    api: "DeleteRecords",
    async run(site) {
      const frozen = site.freeze("broker-3");
      await Promise.all([frozen, site.admin.deleteRecords([{ topic: "orders", partition: 0, beforeOffset: 1 }])]);
      return 3;
    },
  },

  "a slow disk": {
    ...{ cause: "disk", client: "shop", topic: "orders", span: "sync" },
    run: (site) => site.holdSyncs("/broker-2/").then(() => 2),
  },

  "a quota": {
    ...{ cause: "quota", client: "importer", topic: "imports", span: "quota wait" },
    async prepare({ admin }) {
      await admin.createTopic({ name: "imports", assignments: [[1]] });
      await admin.alterClientQuotas({ clientId: "importer" }, { producer_byte_rate: 20_000 });
    },
    run: (site) => write(site, "importer", "imports", [240_000, 50_000, 1]).then(() => GATEWAY),
  },

  // The first transactional producer has the topic of transactions created. Its shards load until their claims are synced.
  "a coordinator that loads its shards": {
    ...{ cause: "shard_load", client: "payments" },
    async run(site) {
      const { bootstrap } = site;
      await using producer = createTransactionalProducer({
        bootstrap,
        clientId: "payments",
        transactionalId: "payments",
      });
      await Promise.all([site.holdSyncs("__transaction_state"), producer.initTransactions()]);
      return COORDINATOR;
    },
  },

  "a transaction whose coordinator waits for a disk": {
    ...{ cause: "disk", client: "clerk", topic: "ledger", span: "verify transaction" },
    prepare: ({ admin }) => admin.createTopic({ name: "ledger", assignments: [[2]] }),
    async run(site) {
      await using producer = await beginTransaction(site, "clerk");
      await whileHeld(site, "__transaction_state", () => producer.send({ topic: "ledger", value: "debit" }));
      await producer.commitTransaction();
      return (await site.admin.describeTopics(["__transaction_state"]))[0]!.partitions[0]!.leader;
    },
  },

  "a commit whose marker waits for a disk": {
    ...{ cause: "disk", client: "cashier", api: "EndTxn", span: "sync" },
    async run(site) {
      await using producer = await beginTransaction(site, "cashier");
      await producer.send({ topic: "ledger", value: "credit" });
      await whileHeld(site, "/ledger-0/", () => producer.commitTransaction());
      return 2;
    },
  },

  "slow disks of the controllers": {
    ...{ cause: "quorum", client: "operator", topic: "coupons", span: "wait for quorum" },
    async run(site) {
      const { leaderId } = (await site.admin.describeQuorum())!;
      await whileHeld(site, "/controller-", () => site.admin.createTopic({ name: "coupons", assignments: [[1]] }));
      return leaderId;
    },
  },

  "a controller's election": {
    ...{ cause: "election", client: "operator", topic: "refunds", span: "wait for active controller" },
    async run(site) {
      const leaderId = async () => (await site.admin.describeQuorum())!.leaderId;
      const frozen = site.freeze(`controller-${await leaderId()}`);
      await Promise.all([frozen, site.admin.createTopic({ name: "refunds", assignments: [[1]], validateOnly: true })]);
      return leaderId();
    },
  },

  "a consumer that does not read": {
    ...{ cause: "client", client: "stuck", topic: "pictures", span: "answer" },
    async prepare(site) {
      await site.admin.createTopic({ name: "pictures", assignments: [[1]] });
      await write(site, "camera", "pictures", Array<number>(24).fill(900_000));
    },
    run: (site) => fetchWithoutReading(site, "stuck", 50_000_000),
  },

  "an unread response that fits into the kernel's buffer": {
    ...{ cause: "client", client: "sleepy", topic: "pictures", span: "answer" },
    run: (site) => fetchWithoutReading(site, "sleepy", 1_000_000),
  },

  "a slow bucket": {
    ...{ cause: "bucket", client: "historian", topic: "history", span: "wait for bucket" },
    async prepare(site) {
      const configs = { "remote.storage.enable": "true", "local.retention.ms": "1", "segment.bytes": "1048576" };
      await site.admin.createTopic({ name: "history", assignments: [[2]], configs });
      await write(site, "camera", "history", [700_000, 700_000, 700_000]);
      await site.moldau("cluster", "upload");
      await until("the first record is only in the bucket", async () => {
        const offsets = await site.admin.listOffsets([{ topic: "history", partition: 0 }], EARLIEST_LOCAL);
        return [...offsets.values()].some((offset) => offset > 0);
      });
    },
    async run(site) {
      site.downloadMs = FAULT_MS;
      await using consumer = createConsumer({ bootstrap: site.bootstrap, clientId: "historian" });
      await consumer.assign([{ topic: "history", partition: 0, offset: 0 }]);
      await until("the first record has arrived", async () => (await consumer.poll(500)).length > 0);
      site.downloadMs = 0;
      return 2;
    },
  },

  "a blocked gateway": {
    ...{ cause: "blocked_gateway", client: "shop", topic: "orders", span: "gateway blocked" },
    run: (site) => site.freeze(`gateway-${GATEWAY}`).then(() => GATEWAY),
  },

  "a denied ACL": {
    ...{ cause: "error", error: "TOPIC_AUTHORIZATION_FAILED", client: "intern", topic: "salaries" },
    async prepare(site) {
      await site.admin.createTopic({ name: "salaries", assignments: [[1]] });
      await site.moldau("acl", "add", "--user", "payroll", "--producer", "--topic", "salaries");
    },
    run: (site) => keepFailing(() => write(site, "intern", "salaries", [1])).then(() => GATEWAY),
  },

  "a request above socket.request.max.bytes": {
    ...{ cause: "error", error: "MESSAGE_TOO_LARGE", client: "bulk" },
    async run(site) {
      await keepFailing(async () => {
        const socket = await connectTo(site);
        socket.write(fetchFrame("bulk", "ledger", 0));
        await once(socket.resume(), "data");
        socket.write(Buffer.from([0x7f, 0, 0, 0]));
        await once(socket, "close");
        throw new Error("the connection was closed");
      });
      return GATEWAY;
    },
  },

  "an oversized record": {
    ...{ cause: "error", error: "MESSAGE_TOO_LARGE", client: "scanner", topic: "invoices" },
    prepare: ({ admin }) =>
      admin.createTopic({ name: "invoices", assignments: [[2]], configs: { "max.message.bytes": "100000" } }),
    run: (site) => keepFailing(() => write(site, "scanner", "invoices", [200_000])).then(() => 2),
  },
};
