// ShareFetch and ShareAcknowledge: sessions, acquisition and acknowledgement (KIP-932, KIP-1206, KIP-1222).
import { ApiKey } from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import type { Answer, Stage } from "../stage";
import { extremeLongs, scenario, strangeId, utf8 } from "./scenario";
import { configureGroup, joinShareGroup, shareStateIsThere } from "./share-groups";

const [GAP, ACCEPT, RELEASE, REJECT, RENEW] = [0, 1, 2, 3, 4];
const RECORD_LIMIT = 1;
const range = (firstOffset: number | bigint, lastOffset: number | bigint, ...acknowledgeTypes: number[]) => {
  return { firstOffset, lastOffset, acknowledgeTypes };
};

/** One member's share session on a connection of its own. */
class Session {
  private epoch = 0;
  readonly stage: Stage;

  constructor(
    stage: Stage,
    private readonly queue: { groupId: string; topicId: string; version: number },
    private readonly memberId: string,
  ) {
    this.stage = stage.as({});
  }

  fetch(label: string, extra: object = {}, acknowledgementBatches: object[] = []): Promise<Answer> {
    const limits = { maxWaitMs: 200, minBytes: 1, maxBytes: 1_000_000, maxRecords: 100, batchSize: 100 };
    return this.send(ApiKey.ShareFetch, label, { ...limits, ...extra }, acknowledgementBatches);
  }

  acknowledge(label: string, acknowledgementBatches: object[], extra: object = {}): Promise<Answer> {
    return this.send(ApiKey.ShareAcknowledge, label, extra, acknowledgementBatches);
  }

  private async send(key: number, label: string, extra: object, acknowledgementBatches: object[]): Promise<Answer> {
    const { groupId, topicId, version } = this.queue;
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
    const request = { groupId, memberId: this.memberId, shareSessionEpoch: this.epoch, topics, ...extra };
    const answer = await this.stage.ask(key, version, label, request);
    if (answer?.errorCode === 0) this.epoch = request.shareSessionEpoch + 1;
    return answer;
  }
}

async function produce(stage: Stage, topic: string, count: number): Promise<void> {
  const records = Array.from({ length: count }, (_, i) => ({ key: null, value: utf8(`job ${i}`), timestamp: 1000 }));
  const topicData = [{ name: topic, partitionData: [{ index: 0, records: buildBatch({ records }) }] }];
  await stage.until(ApiKey.Produce, 9, { acks: -1, timeoutMs: 5000, topicData }, ({ responses }) => {
    return responses[0].partitionResponses[0].errorCode === 0;
  });
}

/** A topic, and a group whose leader has loaded the partition's state. Kafka's first fetches return nothing. */
async function openQueue(stage: Stage, name: string, version: number, settings: Record<string, string> = {}) {
  await shareStateIsThere(stage);
  const groupId = `${name}-${version}`;
  const topicId = await stage.topic(groupId);
  await configureGroup(stage, groupId, { "share.auto.offset.reset": "earliest", ...settings });
  await joinShareGroup(stage, groupId, groupId);
  const topics = [{ topicId, partitions: [{ partitionIndex: 0 }] }];
  const warming = { groupId, memberId: "warm", maxWaitMs: 500, minBytes: 1, maxRecords: 1, batchSize: 1, topics };
  await stage.until(
    ApiKey.ShareFetch,
    version,
    warming,
    ({ responses }) => responses[0]?.partitions[0].errorCode === 0,
  );
  const offsets = (label: string) =>
    stage.ask(ApiKey.DescribeShareGroupOffsets, 1, label, { groups: [{ groupId, topics: null }] });
  const session = (memberId: string) => new Session(stage, { groupId, topicId, version }, memberId);
  return { topic: groupId, topicId, offsets, session };
}

export const shareSessionScenarios = [
  scenario("share sessions: epochs", async (stage) => {
    for (const version of [1, 2]) {
      const { topicId, session } = await openQueue(stage, "q-epochs", version);
      const a = session("a");
      await a.fetch("no group", { groupId: null });
      await a.fetch("no member", { memberId: null });
      await a.fetch("empty member", { memberId: "" });
      await a.fetch("no session", { shareSessionEpoch: 1 });
      await a.fetch("closes no session", { shareSessionEpoch: -1 });
      await a.acknowledge("no session", [], { shareSessionEpoch: 1 });
      await a.acknowledge("cannot open a session", []);
      await a.fetch("acknowledges while opening", {}, [range(0, 0, ACCEPT)]);
      await a.fetch("opens");
      await a.fetch("no partitions", { topics: [] });
      await a.fetch("wrong epoch", { shareSessionEpoch: 9 });
      await a.acknowledge("wrong epoch", [], { shareSessionEpoch: 9 });
      await a.acknowledge("no partitions", [], { topics: [] });
      await a.fetch("forgets", { topics: [], forgottenTopicsData: [{ topicId, partitions: [0] }] });
      await a.fetch("unknown topic", { shareSessionEpoch: 0, topics: [{ topicId: strangeId, partitions: [{}] }] });
      await a.fetch("unknown partition", {
        shareSessionEpoch: 0,
        topics: [{ topicId, partitions: [{ partitionIndex: 9 }] }],
      });
      await a.fetch("closes", { shareSessionEpoch: -1, topics: [] });
      await a.fetch("after closing", { shareSessionEpoch: 1 });
      a.stage.close();
    }
  }),

  scenario("share sessions: acknowledgements", async (stage) => {
    for (const version of [1, 2]) {
      const queue = await openQueue(stage, "q-acks", version, { "share.delivery.count.limit": "3" });
      const [a, b] = [queue.session("a"), queue.session("b")];
      await produce(stage, queue.topic, 10);
      await a.fetch("acquires a batch");
      await b.fetch("all is acquired");
      await b.acknowledge("records of another member", [range(0, 1, ACCEPT)]);
      await a.acknowledge("inverted range", [range(3, 2, ACCEPT)]);
      await a.acknowledge("overlapping ranges", [range(0, 3, ACCEPT), range(2, 4, ACCEPT)]);
      await a.acknowledge("no type", [range(0, 1)]);
      await a.acknowledge("too few types", [range(0, 2, ACCEPT, ACCEPT)]);
      await a.acknowledge("unknown type", [range(0, 0, 9)]);
      await a.acknowledge("renews without the flag", [range(0, 0, RENEW)]);
      await a.acknowledge("beyond the acquired records", [range(20, 21, ACCEPT)]);
      await a.acknowledge("a type for each record", [range(0, 4, ACCEPT, RELEASE, REJECT, GAP, RELEASE)]);
      await a.acknowledge("twice", [range(2, 2, ACCEPT)]);
      await a.acknowledge("below the start offset", [range(0, 0, ACCEPT)]);
      await b.fetch("released records");
      await b.fetch("releases in a fetch", {}, [range(1, 1, RELEASE), range(4, 4, ACCEPT)]);
      await b.fetch("the last attempt fails", {}, [range(1, 1, RELEASE)]);
      await a.acknowledge("closes with records left", [range(5, 6, ACCEPT)], { shareSessionEpoch: -1 });
      await b.fetch("records of a closed session", { maxWaitMs: 5000 });
      b.stage.close();
      const c = queue.session("c");
      await c.fetch("records of a closed connection", { maxWaitMs: 5000 });
      await c.acknowledge("accepts more than it was given after several attempts", [range(7, 9, ACCEPT)]);
      await produce(stage, queue.topic, 4);
      await queue.offsets("four records are waiting");
      for (const each of [a, c]) each.stage.close();
    }
  }),

  scenario("share sessions: 64-bit fields", async (stage) => {
    const queue = await openQueue(stage, "q-longs", 2);
    const a = queue.session("a");
    await produce(stage, queue.topic, 3);
    await a.fetch("acquires");
    for (const long of extremeLongs) {
      await a.acknowledge(`only ${long}`, [range(long, long, ACCEPT)]);
      await a.acknowledge(`from ${long}`, [range(long, 0, ACCEPT)]);
      await a.acknowledge(`a type for each offset up to ${long}`, [range(0, long, ACCEPT, ACCEPT)]);
      await a.fetch(`only ${long}`, {}, [range(long, long, ACCEPT)]);
    }
    await a.acknowledge("the records are still held", [range(0, 2, ACCEPT)]);
    a.stage.close();
  }),

  scenario("share sessions: limits and renewal", async (stage) => {
    const queue = await openQueue(stage, "q-limits", 2);
    const a = queue.session("a");
    for (let i = 0; i < 3; i++) await produce(stage, queue.topic, 5);
    await a.fetch("whole batches exceed the limit", { maxRecords: 3, batchSize: 3 });
    await a.fetch("exact limit", { maxRecords: 3, batchSize: 3, shareAcquireMode: RECORD_LIMIT });
    await a.acknowledge("renews", [range(0, 4, RENEW)], { isRenewAck: true });
    await a.fetch("renews and wants records", { isRenewAck: true }, [range(0, 4, RENEW)]);
    const nothing = { isRenewAck: true, maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 };
    await a.fetch("renews in a fetch", nothing, [range(0, 3, RENEW), range(4, 4, ACCEPT)]);
    await a.acknowledge("renews a finished record", [range(4, 4, RENEW)], { isRenewAck: true });
    await queue.offsets("one record is finished");
    await configureGroup(stage, queue.topic, { "share.renew.acknowledge.enable": "false" });
    await a.acknowledge("renewal is disabled", [range(0, 0, RENEW)], { isRenewAck: true });
    a.stage.close();
  }),
];
