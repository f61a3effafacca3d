import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeDisk } from "@moldau/disk";
import { credentialOf, saltPassword } from "@moldau/sasl";
import { readFormattedMetadata } from "./formatted-metadata";

/**
 * What kafka-storage of Apache Kafka 4.4.0 writes for
 * --add-scram 'SCRAM-SHA-256=[name=alice,password=alice-secret]'
 * --add-scram 'SCRAM-SHA-512=[name=bob,iterations=8192,salt="N3E=",saltedpassword="YCE="]'
 */
const kafkas = Buffer.from(
  [
    "AAAAAAAAAAAAAABHAAAAAALk8kCtACAAAAAAAAABop+VS1gAAAGin5VLWP//////////////////AAAAASoAAAAIAAAAAxYAAAAAAaKflUrvAAAAAAAAAAAA",
    "AQAAAgEAAAAAAj/eQeYAAAAAAAcAAAGin5VLygAAAaKflUvK//////////////////8AAAAIOgAAAAEuAQwAEW1ldGFkYXRhLnZlcnNpb24AIQAAWgAAAgFO",
    "AQwAIWVsaWdpYmxlLmxlYWRlci5yZXBsaWNhcy52ZXJzaW9uAAEAADQAAAQBKAEMAA5ncm91cC52ZXJzaW9uAAEAADQAAAYBKAEMAA5zaGFyZS52ZXJzaW9u",
    "AAIAADgAAAgBLAEMABBzdHJlYW1zLnZlcnNpb24AAQAAQAAACgE0AQwAFHRyYW5zYWN0aW9uLnZlcnNpb24AAgAA5gEAAAwB2AEBCwAGYWxpY2UBGzFucmRh",
    "ZmR2cGFqa3Fyd3RrMDk1NGlwcDgzIerAQ6vYTcSy/6pYVBP80ewyrN9IydO51SrqnPMb5U/GITopUQVXHHxQLvVJ6yTHz/X/JwSsmwTn96fHkX1t/sa9AAAQ",
    "AAAAsgIAAA4BpAIBCwAEYm9iAgM3cUFxdqNJ+R6y4R2Z6VcwgTUW8vZFc9/CWuYYrKrpqL/WbLoadAGQAtOIN+PxvKyIABWzKyN3XnGlbawSJqmks7G9QUxh",
    "fA7d7lrGWF8vv1AbfOlbRw1r8B8bVJwmPBihtUBuprhfSNPH2dzENHLqcEWdrmOiivSDWmR4uDsRwg8GDAcAACAAAAAAAAAAAAAACQAAAD8AAAAAAhTtfpIA",
    "IAAAAAAAAAGin5VL8AAAAaKflUvw//////////////////8AAAABGgAAAAgAAAAEBgAAAAA=",
  ].join(""),
  "base64",
);

let directory: string;
beforeEach(async () => (directory = await mkdtemp(join(tmpdir(), "moldau-formatted-"))));
afterEach(() => rm(directory, { recursive: true }));

it("reads the features and accounts that Kafka's tool has chosen", async () => {
  await writeFile(join(directory, "bootstrap.checkpoint"), kafkas);
  const records = (await readFormattedMetadata(nodeDisk, directory))!;
  const features = records.flatMap(({ name, value }) =>
    name === "FeatureLevelRecord" ? [`${value.name} ${value.featureLevel}`] : [],
  );
  expect(features).toContain("metadata.version 33");
  const [alice, bob] = records.flatMap(({ name, value }) => (name === "UserScramCredentialRecord" ? [value] : []));
  expect([alice!.name, bob!.name]).toEqual(["alice", "bob"]);
  const { salt, iterations } = alice!;
  const salted = saltPassword("SCRAM-SHA-256", "alice-secret", salt, iterations);
  const { storedKey, serverKey } = credentialOf("SCRAM-SHA-256", salted, salt, iterations);
  expect([alice!.storedKey, alice!.serverKey].map((key) => Buffer.from(key))).toEqual([storedKey, serverKey]);
});

it("finds nothing in other directories, and names a damaged file", async () => {
  expect(await readFormattedMetadata(nodeDisk, directory)).toBeUndefined();
  await writeFile(join(directory, "bootstrap.checkpoint"), Buffer.from(kafkas).fill(7, 200, 210));
  await expect(readFormattedMetadata(nodeDisk, directory)).rejects.toThrow(
    /bootstrap\.checkpoint: .*Format the directory/,
  );
});
