import { readFileSync } from "node:fs";
import { join } from "node:path";
import { imageOf } from "../builder";
import { writeMetadataRecord } from "../codec";
import { ConfigResourceType, type MetadataRecord, record } from "../records";
import { storedSamples } from "../testing/stored-samples";
import { storedDocuments, storedPolicyOf } from "./stored-documents";

const imageWith = (records: MetadataRecord[]) => imageOf(records, { offset: 0, epoch: 1 });

it("writes the bytes of release 0.5, and reads from them what that release reads", () => {
  const released = readFileSync(join(__dirname, "../../testdata/stored-0.5.txt"), "utf8");
  expect(storedSamples()).toEqual(released.trimEnd().split(/\r?\n/));
});

it("has no row whose resources belong to an earlier row", () => {
  for (const row of Object.values(storedDocuments))
    expect(storedPolicyOf({ type: row.type, name: row.pattern.replace("*", "1") })).toBe(row);
});

it("gives the resource of a later release the policy of its type", () => {
  const inBucket = (type: number) => storedPolicyOf({ type, name: "later" })?.inBucket;
  expect([100, 101, 102, 103].map(inBucket)).toEqual(["copy", "nothing", "copy", "source"]);
  expect(inBucket(ConfigResourceType.TOPIC)).toBeUndefined();
});

it("limits a document in bytes when it is written, but not when it is read", () => {
  const { location } = storedDocuments.bucket;
  expect(writeMetadataRecord(location.record(`${"é".repeat(16_383)}a`)).length).toBeGreaterThan(32_767);
  expect(() => location.record("é".repeat(16_384))).toThrow("/location has 32768 bytes; the limit is 32767");

  const { copiedConfigs, type } = storedDocuments.mirroredTopic;
  const configs = { key: "v".repeat(8 * 1024 * 1024) };
  expect(() => copiedConfigs.records(imageWith([]), configs, "a")).toThrow("topic:a/configs has 8388618 bytes");
  const value = JSON.stringify(configs);
  const image = imageWith([
    record("ConfigRecord", { resourceType: type, resourceName: "topic:a", name: "configs.0", value }),
  ]);
  expect(copiedConfigs.read(image, "a")?.["key"]).toHaveLength(configs.key.length);
});

it("shares a parsed document until its resource changes", () => {
  const { aclPolicy } = storedDocuments.security;
  const image = imageWith([aclPolicy.record({ superUsers: [], opensUncovered: true })]);
  expect(aclPolicy.readShared(image)).toEqual({ superUsers: [], opensUncovered: true });
  expect(aclPolicy.readShared(image)).toBe(aclPolicy.readShared(image));
  expect(
    aclPolicy.readShared(imageWith([aclPolicy.record({ superUsers: [], opensUncovered: false })]))?.opensUncovered,
  ).toBe(false);
});
