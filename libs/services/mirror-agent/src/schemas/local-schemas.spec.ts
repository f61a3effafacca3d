import { KafkaError } from "@moldau/base";
import type { OffsetsRequest, ReadRequest } from "@moldau/contracts";
import { buildBatch } from "@moldau/record-batch";
import type { LocalCluster } from "../local-cluster";
import { mayReplaceSchemaTopic } from "./local-schemas";

const EPOCH = 4;
const EARLIEST = -2;

/** The schema topic has one record that defines no schema. Its leader has this epoch by the time of the read. */
function clusterWith(epochAtRead: number): LocalCluster {
  const partition = { leader: 1, leaderEpoch: EPOCH };
  const topic = { id: "AAAAAAAAAAAAAAAAAAAAAQ", partitions: [partition] };
  const record = { key: Buffer.from('{"keytype":"NOOP"}'), value: Buffer.from("{}"), timestamp: 1 };
  const broker = {
    listOffsets: ({ partitions }: OffsetsRequest) => ({
      partitions: [{ errorCode: KafkaError.NONE, offset: partitions[0]!.timestamp === EARLIEST ? 0 : 1 }],
    }),
    read({ partitions }: ReadRequest) {
      const isFenced = ![-1, epochAtRead].includes(partitions[0]!.currentLeaderEpoch);
      const errorCode = isFenced ? KafkaError.FENCED_LEADER_EPOCH : KafkaError.NONE;
      return { partitions: [{ errorCode, records: [buildBatch({ records: [record] })] }] };
    },
  };
  const image = { configs: () => new Map(), topicsByName: new Map([["_schemas", topic]]), partition: () => partition };
  return { image, context: { peers: { broker: () => broker } }, call() {} } as unknown as LocalCluster;
}

it("allows replacing a topic without schemas", async () => {
  expect(await mayReplaceSchemaTopic(clusterWith(EPOCH), "_schemas")).toBe(true);
});

it("does not decide if the leader epoch has changed since the end offset was listed", async () => {
  await expect(mayReplaceSchemaTopic(clusterWith(EPOCH + 1), "_schemas")).rejects.toThrow(/FENCED_LEADER_EPOCH/);
});
