// The 64-bit fields of requests, with values that a JavaScript number cannot hold.
import { ApiKey } from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import { extremeLongs, scenario, utf8 } from "./scenario";
import { begin, coordinatorIsThere } from "./transactions";

const name = "longs";
const of = (fields: object) => [{ name, partitions: [{ partitionIndex: 0, ...fields }] }];

export const longScenarios = [
  scenario("64-bit fields", async (stage) => {
    await coordinatorIsThere(stage);
    await stage.topic(name, 1, { "retention.ms": "-1" });
    const records = buildBatch({ records: [{ key: null, value: utf8("a"), timestamp: 1000 }] });
    const produce = { acks: -1, timeoutMs: 5000, topicData: [{ name, partitionData: [{ index: 0, records }] }] };
    await stage.until(
      ApiKey.Produce,
      9,
      produce,
      ({ responses }) => responses[0].partitionResponses[0].errorCode === 0,
    );
    const group = { groupId: name, generationIdOrMemberEpoch: -1 };
    await stage.until(ApiKey.FindCoordinator, 3, { key: name }, ({ errorCode }) => errorCode === 0);
    await stage.until(ApiKey.OffsetFetch, 7, { groupId: name, topics: [] }, ({ errorCode }) => errorCode === 0);
    const { producerEpoch } = await begin(stage, name);

    for (const long of extremeLongs) {
      const ask = (key: number, version: number, field: string, body: object) =>
        stage.ask(key, version, `${field} ${long}`, body);
      for (const field of ["fetchOffset", "logStartOffset"]) {
        const partitions = [{ partition: 0, partitionMaxBytes: 1000, [field]: long }];
        await ask(ApiKey.Fetch, 12, field, { topics: [{ topic: name, partitions }] });
      }
      await ask(ApiKey.ListOffsets, 7, "timestamp", { replicaId: -1, topics: of({ timestamp: long }) });
      await ask(ApiKey.DeleteRecords, 2, "offset", { timeoutMs: 1000, topics: of({ offset: long }) });
      await ask(ApiKey.OffsetCommit, 4, "retention", {
        ...group,
        retentionTimeMs: long,
        topics: of({ committedOffset: 1 }),
      });
      await ask(ApiKey.OffsetCommit, 8, "offset", { ...group, topics: of({ committedOffset: long }) });
      await ask(ApiKey.OffsetFetch, 7, "offset", { groupId: name, topics: [{ name, partitionIndexes: [0] }] });
      const producer = { transactionalId: name, producerId: long, producerEpoch };
      await ask(ApiKey.InitProducerId, 4, "producer", { ...producer, transactionTimeoutMs: 60_000 });
      await ask(ApiKey.AddPartitionsToTxn, 4, "producer", {
        transactions: [{ ...producer, topics: [{ name, partitions: [0] }] }],
      });
      await ask(ApiKey.AddOffsetsToTxn, 3, "producer", { ...producer, groupId: name });
      await ask(ApiKey.TxnOffsetCommit, 3, "producer", {
        ...producer,
        groupId: name,
        topics: of({ committedOffset: long }),
      });
      await ask(ApiKey.EndTxn, 3, "producer", { ...producer, committed: true });
      await ask(ApiKey.ListTransactions, 1, "filters", { producerIdFilters: [long], durationFilter: long });
    }
  }),
];
