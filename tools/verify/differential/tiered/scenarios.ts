// Tiered storage (KIP-405): validation of the topic keys, and requests for records that are only in the store.
import { ApiKey } from "@moldau/protocol";
import { batchesOf, buildBatch, lastOffset, type BatchDraft } from "@moldau/record-batch";
import { scenario, utf8 } from "../scenarios/scenario";
import type { Answer, Stage } from "../stage";

type Configs = Record<string, string>;

const TOPIC_RESOURCE = 2;
const Spec = { latest: -1, earliest: -2, maxTimestamp: -3, earliestLocal: -4, latestTiered: -5, pendingUpload: -6 };
const tiered: Configs = { "remote.storage.enable": "true" };
/**
 * Kafka's smallest segment holds two of the batches below. Local retention goes by size, because the records are from 1970 and
 * retention by time would also roll the active segment.
 */
const smallSegments: Configs = {
  ...tiered,
  "segment.bytes": "1048576",
  "retention.ms": "-1",
  "local.retention.ms": "-1",
  "local.retention.bytes": "1",
};
const VALUE = new Uint8Array(200_000);

const entries = (configs: Configs) => Object.entries(configs).map(([name, value]) => ({ name, value }));

function alter(stage: Stage, name: string, configs: Configs): Promise<Answer> {
  const resource = { resourceType: TOPIC_RESOURCE, resourceName: name, configs: entries(configs) };
  return stage.ask(ApiKey.IncrementalAlterConfigs, 1, `${name}: ${JSON.stringify(configs)}`, { resources: [resource] });
}

/** Appends two records. Their timestamps are 1000 times `index`, and 500 more. */
async function append(
  stage: Stage,
  name: string,
  index: number,
  draft: Partial<BatchDraft> = {},
  transactionalId?: string,
) {
  const records = [0, 500].map((ms) => ({ key: utf8(`k${index}`), value: VALUE, timestamp: 1000 * index + ms }));
  const partitionData = [{ index: 0, records: buildBatch({ records, ...draft }) }];
  const request = { transactionalId, acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }] };
  await stage.until(ApiKey.Produce, 9, request, ({ responses }) => responses[0].partitionResponses[0].errorCode === 0);
}

function offsetsRequest(name: string, timestamp: number, isolationLevel = 0) {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp }] }];
  return { replicaId: -1, isolationLevel, timeoutMs: 30_000, topics };
}

function reaches(stage: Stage, name: string, spec: number, offset: number): Promise<Answer> {
  const isReached = ({ topics }: Answer) => topics[0].partitions[0].offset >= offset;
  return stage.until(ApiKey.ListOffsets, 11, offsetsRequest(name, spec), isReached);
}

/** 14 records, of which the first 12 are only in the store, in three segments. */
async function withHistory(stage: Stage, name: string): Promise<void> {
  await stage.topic(name, 1, smallSegments);
  // The highest timestamp is in the second segment.
  for (const index of [1, 2, 9, 4, 5, 6, 7]) await append(stage, name, index);
  await reaches(stage, name, Spec.earliestLocal, 12);
}

async function listAll(stage: Stage, name: string, when: string, timestamps: number[] = []): Promise<void> {
  for (const timestamp of [...Object.values(Spec), ...timestamps]) {
    for (const isolationLevel of [0, 1]) {
      const label = `${when}: timestamp ${timestamp}, isolation ${isolationLevel}`;
      await stage.each(ApiKey.ListOffsets, label, (version) => {
        const { timeoutMs, ...request } = offsetsRequest(name, timestamp, isolationLevel);
        return version >= 10 ? { timeoutMs, ...request } : request;
      });
    }
  }
}

/** Compares the first batch only: how much more a fetch returns is up to the broker. */
async function fetchAt(
  stage: Stage,
  topic: string,
  fetchOffset: number,
  extra: { isolationLevel?: number; replicaId?: number } = {},
) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 }];
  const request = {
    replicaId: -1,
    maxWaitMs: 1000,
    minBytes: 1,
    sessionEpoch: -1,
    topics: [{ topic, partitions }],
    ...extra,
  };
  const partitionOf = ({ responses }: Answer) => responses[0].partitions[0];
  // A fetch may return nothing while the store is being read.
  const isComplete = ({ errorCode, records, highWatermark }: Answer) =>
    errorCode !== 0 || records?.length > 0 || fetchOffset === highWatermark;
  const { records, abortedTransactions, ...rest } = partitionOf(
    await stage.until(ApiKey.Fetch, 12, request, (answer) => isComplete(partitionOf(answer))),
  );
  const [first] = batchesOf(records ?? new Uint8Array());
  const batch = first && {
    base: first.header.baseOffset,
    last: lastOffset(first.header),
    bytes: first.header.sizeBytes,
  };
  // A broker may list more aborted transactions than overlap the batch.
  const aborted = abortedTransactions
    ?.map((each: Answer) => each.firstOffset)
    .filter((offset: number) => batch && offset <= batch.last);
  stage.note("Fetch", `${topic} at ${fetchOffset}, ${JSON.stringify(extra)}`, { ...rest, batch, aborted });
}

async function transact(stage: Stage, name: string, indexes: number[], committed: boolean): Promise<void> {
  const transactionalId = `${name}-${indexes[0]}`;
  const isAccepted = ({ errorCode }: Answer) => errorCode === 0;
  await stage.until(ApiKey.FindCoordinator, 3, { key: transactionalId, keyType: 1 }, isAccepted);
  const init = { transactionalId, transactionTimeoutMs: 60_000 };
  const { producerId, producerEpoch } = await stage.until(ApiKey.InitProducerId, 2, init, isAccepted);
  await stage.until(
    ApiKey.AddPartitionsToTxn,
    3,
    {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name, partitions: [0] }],
    },
    ({ resultsByTopicV3AndBelow: [topic] }) => topic.resultsByPartition[0].partitionErrorCode === 0,
  );
  for (const [count, index] of indexes.entries()) {
    await append(
      stage,
      name,
      index,
      { producerId, producerEpoch, baseSequence: 2 * count, transactional: true },
      transactionalId,
    );
  }
  await stage.until(ApiKey.EndTxn, 3, { transactionalId, producerId, producerEpoch, committed }, isAccepted);
}

export const tieredScenarios = [
  scenario("keys of new topics are validated", async (stage) => {
    const cases: Configs[] = [
      tiered,
      { ...tiered, "cleanup.policy": "compact" },
      { ...tiered, "cleanup.policy": "compact,delete" },
      { ...tiered, "retention.ms": "1000", "local.retention.ms": "1000" },
      { ...tiered, "retention.ms": "1000", "local.retention.ms": "1001" },
      { ...tiered, "retention.ms": "1000", "local.retention.ms": "-1" },
      { ...tiered, "retention.bytes": "1000", "local.retention.bytes": "1001" },
      { ...tiered, "retention.bytes": "1000", "local.retention.bytes": "-1" },
      { ...tiered, "local.retention.ms": "-3" },
      { ...tiered, "remote.log.copy.disable": "true" },
      { ...tiered, "remote.log.copy.disable": "true", "local.retention.ms": "1000" },
      { ...tiered, "local.retention.ms": "1000", "remote.copy.lag.ms": "1001" },
      { ...tiered, "local.retention.bytes": "1000", "remote.copy.lag.bytes": "1001" },
      { ...tiered, "remote.copy.lag.ms": "-1" },
      { ...tiered, "remote.copy.lag.ms": "-2" },
      { "retention.ms": "1000", "local.retention.ms": "1001" },
      { "remote.storage.enable": "maybe" },
    ];
    for (const configs of cases) {
      const topics = [{ name: "new", numPartitions: 1, replicationFactor: 1, configs: entries(configs) }];
      const request = { topics, timeoutMs: 30_000, validateOnly: true };
      await stage.ask(ApiKey.CreateTopics, 4, JSON.stringify(configs), request);
    }
  }),
  scenario("keys of existing topics are validated", async (stage) => {
    await stage.topic("changed", 1, { ...tiered, "local.retention.ms": "1000" });
    await alter(stage, "changed", { "cleanup.policy": "compact" });
    await alter(stage, "changed", { "retention.ms": "999" });
    await alter(stage, "changed", { "remote.storage.enable": "false" });
    await alter(stage, "changed", { "remote.log.copy.disable": "true" });
    await alter(stage, "changed", { "remote.log.copy.disable": "true", "local.retention.ms": "-2" });
    await alter(stage, "changed", { "remote.storage.enable": "false", "remote.log.delete.on.disable": "true" });
    await stage.topic("compacted", 1, { "cleanup.policy": "compact" });
    await alter(stage, "compacted", tiered);
  }),
  scenario("offsets are listed", async (stage) => {
    await stage.topic("plain", 1, { "retention.ms": "-1" });
    await append(stage, "plain", 1);
    await listAll(stage, "plain", "not tiered");
    await stage.topic("empty", 1, tiered);
    await listAll(stage, "empty", "nothing uploaded");
    await withHistory(stage, "listed");
    await listAll(stage, "listed", "uploaded", [0, 1000, 1001, 2500, 2501, 7000, 9500, 9501]);
  }),
  scenario("history is read", async (stage) => {
    await withHistory(stage, "read");
    for (const offset of [-1, 0, 1, 3, 4, 11, 12, 14, 15]) await fetchAt(stage, "read", offset);
  }),
  scenario("aborted transactions are listed", async (stage) => {
    await stage.topic("aborted", 1, smallSegments);
    // Offsets 0 to 5, with the marker in the next segment.
    await transact(stage, "aborted", [1, 2, 3], false);
    await reaches(stage, "aborted", Spec.latest, 7);
    await transact(stage, "aborted", [4, 5], true);
    await reaches(stage, "aborted", Spec.latest, 12);
    for (const index of [6, 7]) await append(stage, "aborted", index);
    await reaches(stage, "aborted", Spec.earliestLocal, 12);
    for (const offset of [0, 2, 4, 7, 9, 12]) {
      for (const isolationLevel of [0, 1]) await fetchAt(stage, "aborted", offset, { isolationLevel });
    }
  }),
  scenario("history is deleted", async (stage) => {
    await withHistory(stage, "cut");
    const topics = [{ name: "cut", partitions: [{ partitionIndex: 0, offset: 5 }] }];
    await stage.ask(ApiKey.DeleteRecords, 2, "inside a remote segment", { topics, timeoutMs: 30_000 });
    await listAll(stage, "cut", "after DeleteRecords", [0]);
    for (const offset of [0, 4, 5]) await fetchAt(stage, "cut", offset);

    await withHistory(stage, "expired");
    await alter(stage, "expired", { "retention.bytes": "1100000" });
    await reaches(stage, "expired", Spec.earliest, 8);
    await listAll(stage, "expired", "after retention", [0]);
    for (const offset of [7, 8]) await fetchAt(stage, "expired", offset);

    await withHistory(stage, "disabled");
    await alter(stage, "disabled", { "remote.storage.enable": "false", "remote.log.delete.on.disable": "true" });
    await reaches(stage, "disabled", Spec.earliest, 12);
    await listAll(stage, "disabled", "after tiering was turned off", [0]);
    for (const offset of [0, 12]) await fetchAt(stage, "disabled", offset);
  }),
];
