// `npm run verify -- chaos --share`: a share group works through the run's topics. The run creates it, and waits for its end.
import { type Admin, createAdmin, type IncomingRecord } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import type { HistoryEvent } from "@moldau/history";
import { deadLetterOrigin } from "@moldau/inspect";
import { partitionName, type TopicPlan } from "../clients";
import type { Run } from "../cluster/prepare";
import { withLeaderEpochs } from "./leader-epochs";
import { DEAD_LETTER_TOPIC, SHARE_GROUP, SHARE_LOCK_MS } from "./share-plan";

/** Enough for a killed member's session, its locks and the slowest job. */
const DRAIN_MS = 120_000;
const atMs = Number.MAX_SAFE_INTEGER;

const isolationOf = ({ transactions }: Run) => (transactions ? "read_committed" : "read_uncommitted");

export async function createShareGroup(run: Run): Promise<void> {
  await using admin = createAdmin({ bootstrap: run.cluster.bootstrap, clientId: "chaos" });
  const configs = { "errors.deadletterqueue.group.enable": "true" };
  await admin.createTopic({ name: DEAD_LETTER_TOPIC, partitions: 1, configs });
  await admin.alterConfigs(
    { type: "group", name: SHARE_GROUP },
    {
      "share.auto.offset.reset": "earliest",
      "share.isolation.level": isolationOf(run),
      "share.record.lock.duration.ms": String(SHARE_LOCK_MS),
      "moldau.share.retry.backoff.ms": "100",
      "errors.deadletterqueue.topic.name": DEAD_LETTER_TOPIC,
    },
  );
}

/** Waits until the group has no lag. Returns a function that adds what the checkers need to the clients' history. */
export async function drainShareGroup(
  run: Run,
  topics: readonly TopicPlan[],
): Promise<(events: readonly HistoryEvent[]) => HistoryEvent[]> {
  await using admin = createAdmin({ bootstrap: run.cluster.bootstrap, clientId: "chaos" });
  const partitions = topics.flatMap(({ name: topic, partitions: length }) =>
    Array.from({ length }, (_, partition) => ({ topic, partition })),
  );
  const checkDrained = async (): Promise<undefined> => {
    const ends = await admin.listOffsets(partitions, "latest");
    const behind = (await admin.describeShareGroupOffsets(SHARE_GROUP, { partitions })).filter(
      ({ topic, partition, startOffset, lag }) => lag !== 0 && startOffset < ends.get(partitionName(topic, partition))!,
    );
    if (behind.length > 0) throw new Error(JSON.stringify(behind));
  };
  const detail = await eventually(checkDrained, { timeoutMs: DRAIN_MS }).catch((error: Error) => error.message);

  const added: HistoryEvent[] = [];
  for (const letter of await readAll(admin, { topic: DEAD_LETTER_TOPIC, partition: 0 })) {
    const { topic, partition, offset } = deadLetterOrigin(letter)!;
    added.push({
      type: "dead-letter",
      group: SHARE_GROUP,
      partition: partitionName(topic, partition!),
      offset: offset!,
      atMs,
    });
  }
  run.say(`share group: ${detail === undefined ? "no lag" : "still behind"}, ${added.length} dead letters`);
  const epochs = new Map<string, Map<number, number>>();
  for (const at of partitions) {
    const records = await readAll(admin, at);
    epochs.set(partitionName(at.topic, at.partition), new Map(records.map((each) => [each.offset, each.leaderEpoch!])));
  }
  added.push({
    type: "share-drained",
    group: SHARE_GROUP,
    partitions: [...epochs.keys()],
    isolation: isolationOf(run),
    completed: detail === undefined,
    detail,
    atMs,
  });
  return (events) => [...withLeaderEpochs(events, epochs), ...added];
}

async function readAll(admin: Admin, at: { topic: string; partition: number }): Promise<IncomingRecord[]> {
  const [end = 0] = (await admin.listOffsets([at], "latest")).values();
  const all: IncomingRecord[] = [];
  for (let offset = 0; offset < end;) {
    const { records, nextOffset } = await admin.readRecords({ ...at, offset }, { bytesMax: 1 << 20 });
    for (const record of records) all.push(record);
    offset = nextOffset;
  }
  return all;
}
