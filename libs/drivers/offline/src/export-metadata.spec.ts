// Reads exported snapshots back with the importer. tools/verify/conformance checks them with Kafka's own tool.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { kafkaImageOf } from "@moldau/kafka-import";
import {
  emptyImage,
  imageOf,
  type MetadataRecord,
  mirrorSourceRecords,
  packEntry,
  record,
  recordsOf,
  writeMetadataRecord,
} from "@moldau/metadata";
import { dumpFiles } from "./dump/dump-files";
import { parseDumpArguments } from "./dump/dump-command";
import { metadataJson } from "./dump/record-printers";
import { kafkaSnapshotOf, readQuorumDirectory } from "./export-metadata";
import { readMetadataLog } from "./import/metadata-log";
import type { QuorumFile } from "./quorum-file";

const T = "AAAAAAAAAAAAAAAAAAAAAQ";
const many = Array.from({ length: 1200 }, (_, i) => `topic-${i}`);

const records: MetadataRecord[] = [
  record("ClusterIdRecord", { clusterId: "MkU3OEVBNTcwNTJENDM2Qg" }),
  record("FeatureLevelRecord", { name: "metadata.version", featureLevel: 25 }),
  record("TopicRecord", { name: "t", topicId: T }),
  record("PartitionRecord", {
    partitionId: 0,
    topicId: T,
    replicas: [1, 2],
    isr: [2],
    removingReplicas: [],
    addingReplicas: [],
    leader: 2,
    leaderRecoveryState: 0,
    leaderEpoch: 5,
    partitionEpoch: 6,
    directories: ["AAAAAAAAAAAAAAAAAAAADw", "AAAAAAAAAAAAAAAAAAAAEA"],
  }),
  record("ShardOwnerRecord", { topicId: T, partition: 0, ownerId: 1, ownerEpoch: 3 }),
  ...many.map((resourceName) =>
    record("ConfigRecord", { resourceType: 2, resourceName, name: "retention.ms", value: "1" }),
  ),
  record("ProducerIdsRecord", { brokerId: -1, brokerEpoch: -1, nextProducerId: 4000 }),
];

let dir: string;
beforeEach(() => (dir = mkdtempSync(join(tmpdir(), "moldau-export-"))));
afterEach(() => rmSync(dir, { recursive: true }));

it("writes a Kafka snapshot, without records that Kafka does not know", () => {
  const image = imageOf(records, { offset: 90, epoch: 4 });
  const log = join(dir, "__cluster_metadata-0");
  mkdirSync(log);
  writeFileSync(join(log, "00000000000000000091-0000000004.checkpoint"), kafkaSnapshotOf(image, 1_700_000_000_000));
  const metadata = readMetadataLog(log);
  expect([metadata.endOffset, metadata.epoch]).toEqual([91, 4]);
  const back = kafkaImageOf(metadata);
  const own = new Set(["ClusterIdRecord", "ShardOwnerRecord"]);
  expect([...recordsOf(back)]).toEqual([...recordsOf(image)].filter(({ name }) => !own.has(name)));
});

it("exports and prints no secrets", () => {
  const key = Uint8Array.from(Buffer.from("the secret"));
  const credential = { name: "alice", mechanism: 1, salt: key, storedKey: key, serverKey: key, iterations: 4096 };
  const config = (name: string, value: string) =>
    record("ConfigRecord", { resourceType: 4, resourceName: "1", name, value });
  const kept = [
    record("UserScramCredentialRecord", credential),
    config("listener.name.out.ssl.keystore.password", "the secret"),
    config("num.io.threads", "3"),
  ];
  const exported = Buffer.from(kafkaSnapshotOf(imageOf(kept, { offset: 1, epoch: 1 }), 0));
  expect([exported.includes("alice"), exported.includes("the secret")]).toEqual([true, false]);
  const printed = kept.map((each) => metadataJson(writeMetadataRecord(each)));
  expect(printed.map((text) => text.slice(text.indexOf('"data"')))).toEqual([
    '"data":{"name":"alice","mechanism":1,"salt":"(redacted)","storedKey":"(redacted)","serverKey":"(redacted)","iterations":4096}}',
    '"data":{"resourceType":4,"resourceName":"1","name":"listener.name.out.ssl.keystore.password","value":"(redacted)"}}',
    '"data":{"resourceType":4,"resourceName":"1","name":"num.io.threads","value":"3"}}',
  ]);
});

it("shows nothing of a mirror's source", () => {
  const source = { bootstrap: ["old:9092"], properties: { "sasl.password": "the secret" } };
  const kept = mirrorSourceRecords(emptyImage(), "old", source);
  expect(metadataJson(writeMetadataRecord(kept[0]!))).toContain('"name":"part.0","value":"(redacted)"');
  const exported = Buffer.from(kafkaSnapshotOf(imageOf(kept, { offset: 1, epoch: 1 }), 0));
  expect(exported.includes("source:old")).toBe(false);
  const file = join(dir, "00000000000000000001-0000000001.checkpoint");
  writeFileSync(file, "");
  const payload = packEntry(kept.map(writeMetadataRecord));
  for (const flag of ["--print-data-log", "--cluster-metadata-decoder"]) {
    const options = parseDumpArguments([flag, "--files", file], "dump")!;
    const lines = dumpFiles(options, () => ({ kind: "snapshot", offset: 1, epoch: 1, voters: [], payload }));
    const printed = [...lines].map(({ text }) => text).join();
    expect([printed.includes("source:old"), printed.includes("the secret")]).toEqual([true, false]);
  }
});

describe("a controller's directory", () => {
  const entry = (index: number, ...content: MetadataRecord[]) => ({
    entry: { index, term: 2, type: "data", payload: packEntry(content.map(writeMetadataRecord)) },
    position: index * 10,
    sizeBytes: 10,
  });
  const level = (featureLevel: number) => record("FeatureLevelRecord", { name: "group.version", featureLevel });
  const files: Record<string, QuorumFile> = {
    "00000000000000000005-0000000001.checkpoint": {
      kind: "snapshot",
      offset: 5,
      epoch: 1,
      voters: [{ id: 201, directoryId: "AAAAAAAAAAAAAAAAAAAAAA" }],
      payload: packEntry(records.slice(0, 4).map(writeMetadataRecord)),
    },
    "00000000000000000005.raftlog": {
      kind: "entries",
      entries: [
        // Already part of the snapshot: applying it again would be an error.
        entry(5, records[2]!),
        { entry: { index: 6, term: 2, type: "leader", payload: new Uint8Array(0) }, position: 60, sizeBytes: 31 },
        entry(7, level(1)),
      ],
      tornBytes: 3,
    },
  };
  const readFile = (path: string) => files[path.slice(dir.length + 1)];
  beforeEach(() => Object.keys(files).forEach((name) => writeFileSync(join(dir, name), "")));

  it("is read from its newest snapshot and the entries after it", () => {
    const image = readQuorumDirectory(dir, readFile);
    expect([image.offset, image.epoch, image.features.get("group.version"), image.topicsById.size]).toEqual([
      7, 2, 1, 1,
    ]);
    rmSync(join(dir, "00000000000000000005-0000000001.checkpoint"));
    rmSync(join(dir, "00000000000000000005.raftlog"));
    expect(() => readQuorumDirectory(dir, readFile)).toThrow("contains no metadata");
  });

  it("is printed in lines like Kafka's, with an entry in place of a batch", () => {
    const paths = Object.keys(files).map((name) => join(dir, name));
    const dump = (...flags: string[]) =>
      [...dumpFiles(parseDumpArguments([...flags, "--files", paths.join(",")], "dump")!, readFile)].map(({ text }) =>
        text.replace(`${dir}/`, ""),
      );
    expect(dump()).toEqual([
      "Dumping 00000000000000000005-0000000001.checkpoint",
      "Snapshot end offset: 5, epoch: 1",
      "voters: [201 (AAAAAAAAAAAAAAAAAAAAAA)]",
      "Dumping 00000000000000000005.raftlog",
      "Log starting offset: 5",
      "offset: 5 epoch: 2 type: data count: 1 position: 50 size: 10",
      "offset: 6 epoch: 2 type: leader position: 60 size: 31",
      "offset: 7 epoch: 2 type: data count: 1 position: 70 size: 10",
      "Found 3 invalid bytes at the end of 00000000000000000005.raftlog",
    ]);
    const decoded = dump("--cluster-metadata-decoder");
    expect(decoded[3]).toBe(
      '| offset: 5 valueSize: 29 payload: {"type":"CLUSTER_ID_RECORD","version":0,"data":{"clusterId":"MkU3OEVBNTcwNTJENDM2Qg"}}',
    );
    expect(decoded).toContain(
      '| offset: 7 valueSize: 20 payload: {"type":"FEATURE_LEVEL_RECORD","version":0,"data":{"name":"group.version","featureLevel":1}}',
    );
    expect(dump("--deep-iteration", "--skip-record-metadata")[3]).toBe("|");
  });
});
