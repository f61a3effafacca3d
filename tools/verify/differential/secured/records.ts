// Permissions for records: Produce, Fetch, ListOffsets, DeleteRecords, OffsetForLeaderEpoch, DescribeProducers.
import { ApiKey } from "@moldau/protocol";
import { batch, filled } from "../scenarios/records";
import { strangeId, strangeProducer } from "../scenarios/scenario";
import { begin, coordinatorIsThere } from "../scenarios/transactions";
import { type Check, checks } from "./check";

export const recordRights = checks("rights: records", async (stage): Promise<readonly Check[]> => {
  await coordinatorIsThere(stage);
  for (const name of ["w-a", "w-b"]) await stage.topic(name);
  for (const name of ["r-a", "r-b"]) await filled(stage, name);
  const producer = await begin(stage, "r-tx");
  const topic = (version: number, since: number, name: string, field = "name") =>
    version >= since ? { topicId: stage.topicIds.get(name) ?? strangeId } : { [field]: name };
  const produce = (label: string, names: readonly string[], extra: Partial<Check> = {}, rest: object = {}): Check => ({
    key: ApiKey.Produce,
    label,
    needs: names.map((name) => `Write Topic ${name}`),
    body: (version) => ({
      acks: -1,
      timeoutMs: 30_000,
      topicData: names.map((name) => ({
        ...topic(version, 13, name),
        partitionData: [{ index: 0, records: batch() }],
      })),
      ...rest,
    }),
    ...extra,
  });
  const fetch = (label: string, names: readonly string[], extra: Partial<Check> = {}, rest: object = {}): Check => ({
    key: ApiKey.Fetch,
    label,
    needs: names.map((name) => `Read Topic ${name}`),
    body: (version) => ({
      maxWaitMs: 0,
      minBytes: 0,
      sessionEpoch: -1,
      ...(version < 15 ? { replicaId: -1 } : {}),
      topics: names.map((name) => ({
        ...topic(version, 13, name, "topic"),
        partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }],
      })),
      ...rest,
    }),
    ...extra,
  });
  const partitions = [{ partitionIndex: 0 }];
  return [
    produce("two topics", ["w-a", "w-b"]),
    produce("unknown topic", ["w-nowhere"]),
    produce("without an answer", ["w-a"], { from: 9, to: 9, waitMs: 2_000 }, { acks: 0 }),
    {
      ...produce("in a transaction", []),
      needs: ["Write TransactionalId r-tx", "Write Topic w-a"],
      from: 11,
      to: 11,
      body: () => ({
        transactionalId: "r-tx",
        acks: -1,
        timeoutMs: 30_000,
        topicData: [
          {
            name: "w-a",
            partitionData: [{ index: 0, records: batch({ ...producer, baseSequence: 0, transactional: true }) }],
          },
        ],
      }),
    },
    {
      ...produce("idempotent", ["w-a"], { from: 9, to: 9 }),
      also: { "IdempotentWrite alone": ["IdempotentWrite Cluster"] },
      body: (_, turn) => ({
        acks: -1,
        timeoutMs: 30_000,
        topicData: [
          {
            name: "w-a",
            partitionData: [
              {
                index: 0,
                records: batch({ producerId: strangeProducer + 500 + turn, producerEpoch: 0, baseSequence: 0 }),
              },
            ],
          },
        ],
      }),
    },
    fetch("two topics", ["r-a", "r-b"]),
    fetch("unknown topic", ["r-nowhere"]),
    fetch("in a session", ["r-a"], { from: 7 }, { sessionId: 0, sessionEpoch: 0 }),
    fetch("as a node", ["r-a"], { needs: ["ClusterAction Cluster"], to: 14 }, { replicaId: 77 }),
    fetch(
      "as a node",
      ["r-a"],
      { needs: ["ClusterAction Cluster"], from: 15 },
      { replicaState: { replicaId: 77, replicaEpoch: 1 } },
    ),
    {
      key: ApiKey.ListOffsets,
      label: "two topics and an unknown one",
      needs: ["Describe Topic r-a", "Describe Topic r-nowhere"],
      also: { "through Read": ["Read Topic r-a"], "through Alter by prefix": ["Alter Topic r-*"] },
      body: (version) => ({
        replicaId: -1,
        topics: ["r-a", "r-b", "r-nowhere"].map((name) => ({
          name,
          partitions: [{ partitionIndex: 0, timestamp: -1 }],
        })),
        ...(version >= 10 ? { timeoutMs: 30_000 } : {}),
      }),
    },
    {
      key: ApiKey.DeleteRecords,
      label: "two topics and an unknown one",
      needs: ["Delete Topic r-b", "Delete Topic r-nowhere"],
      body: () => ({
        topics: ["r-a", "r-b", "r-nowhere"].map((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 0 }] })),
        timeoutMs: 30_000,
      }),
    },
    {
      key: ApiKey.OffsetForLeaderEpoch,
      label: "two topics and an unknown one",
      needs: ["Describe Topic r-a", "Describe Topic r-nowhere"],
      also: { "as a node": ["ClusterAction Cluster"] },
      body: () => ({
        replicaId: -1,
        topics: ["r-a", "r-b", "r-nowhere"].map((name) => ({
          topic: name,
          partitions: [{ partition: 0, leaderEpoch: 0 }],
        })),
      }),
    },
    {
      key: ApiKey.DescribeProducers,
      label: "two topics and an unknown one",
      needs: ["Read Topic r-a", "Read Topic r-nowhere"],
      body: () => ({
        topics: ["r-a", "r-b", "r-nowhere"].map((name) => ({ name, partitionIndexes: partitions.map(() => 0) })),
      }),
    },
  ];
});
