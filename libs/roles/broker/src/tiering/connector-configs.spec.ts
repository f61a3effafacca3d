import type { Uuid } from "@moldau/base";
import { compress } from "@moldau/compression";
import { eventually } from "@moldau/e2e-support";
import { secretsKeyRecord } from "@moldau/metadata";
import { buildBatch, Codec } from "@moldau/record-batch";
import { TieredCluster } from "../testing/tiered-cluster";
import { appendTo, consumeCommitted } from "../testing/transactional";

let cluster: TieredCluster;
beforeEach(async () => {
  cluster = new TieredCluster();
  await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
});
afterEach(() => cluster.stop());

const configOf = (password: string) => JSON.stringify({ properties: { "connector.class": "Any", password } });
const keyRecord = (byte: number) => secretsKeyRecord(Buffer.alloc(32, byte).toString("base64"));
const bucketText = async () => Buffer.concat([...(await cluster.objects()).values()]).toString("latin1");

/** The topic of Kafka's workers, which no workload record declares. */
async function uploadConfigs(): Promise<Uuid> {
  const configs = { "cleanup.policy": "compact", "moldau.remote.upload.interval.ms": "0" };
  const topicId = cluster.createTopic("any-name", 1, [1], configs);
  const append = (key: string, value: string, codec: number) => {
    const records = [{ key: Buffer.from(key), value: Buffer.from(value), timestamp: Date.now() }];
    return appendTo(cluster, 1, topicId, buildBatch({ records, codec, compress }));
  };
  await append("session-key", "{}", Codec.gzip);
  await append("connector-a", configOf("plain-secret"), Codec.none);
  await append("task-a-0", configOf("packed-secret"), Codec.gzip);
  await eventually(async () => expect(await cluster.manifest(topicId)).toMatchObject({ endOffset: 3 }));
  return topicId;
}

async function valuesAfterLoss(topicId: Uuid): Promise<string[]> {
  cluster.electUncleanly(topicId, 2);
  return eventually(async () => {
    const { values } = await consumeCommitted(cluster, 2, topicId, { from: 0 });
    expect(values).toHaveLength(3);
    return values.slice(1);
  });
}

it("replaces a copy from before the secrets key, and downloads the original records", async () => {
  const topicId = await uploadConfigs();
  expect((await bucketText()).match(/\w+-secret/g)).toEqual(["missing-secret", "missing-secret"]);
  const earlier = await cluster.keys("segments/");
  cluster.apply([keyRecord(1)]);
  await eventually(async () =>
    expect((await cluster.keys("segments/")).filter((key) => earlier.includes(key))).toEqual([]),
  );
  expect((await bucketText()).match(/\w+-secret/g)).toEqual(["missing-secret", "missing-secret"]);
  await cluster.stopBroker(1);
  expect(await valuesAfterLoss(topicId)).toEqual(["plain-secret", "packed-secret"].map(configOf));
});

it("downloads the records without their secrets if the key is another one", async () => {
  cluster.apply([keyRecord(1)]);
  const topicId = await uploadConfigs();
  await cluster.stopBroker(1);
  cluster.apply([keyRecord(2)]);
  expect(await valuesAfterLoss(topicId)).toEqual(["[missing-secret]", "[missing-secret]"].map(configOf));
});

it("copies a topic that is not compacted exactly, whatever its records look like", async () => {
  const topicId = cluster.createTopic("ordinary", 1, [1], { "moldau.remote.upload.interval.ms": "0" });
  const records = [{ key: Buffer.from("connector-a"), value: Buffer.from(configOf("usb")), timestamp: Date.now() }];
  await appendTo(cluster, 1, topicId, buildBatch({ records }));
  await eventually(async () =>
    expect(await cluster.manifest(topicId)).toMatchObject({ mode: "copy", isCompacted: false, endOffset: 1 }),
  );
  expect(await bucketText()).toContain(configOf("usb"));
});
