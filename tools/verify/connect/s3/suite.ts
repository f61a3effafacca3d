// The S3 sink against MinIO, and the directory sink. `--only=PART,…` selects parts. See ../README.md.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type SinkConnector, sinkContract, testSink } from "@moldau/connect";
import { directorySink, s3Sink } from "@moldau/connectors-object-store";
import { hasMinio, MinioServer } from "../../../support/minio/minio-server";
import { describeUnless, includesLong, isBrief } from "../../../support/suites";
import { describeContract, storeContract } from "../contract/contracts";
import { checkFencing, checkFormats, checkKills, checkOutage, checkPartitions, type Store } from "./checks";
import { download, filesIn, hasReaders, NO_READERS } from "./read-back";

async function checkValidation({ sink, config }: Store): Promise<void> {
  const validate = (more: Record<string, string>) =>
    testSink(sink, { config: { ...config, "format.class": "JsonFormat", ...more } });
  await assert.rejects(validate({ "s3.bucket.name": "absent" }), /NoSuchBucket.*the bucket must exist/);
  await assert.rejects(validate({ "aws.secret.access.key": "wrong" }), /check the credentials from aws.access.key.id/);
  console.log("  validation reports a missing bucket and a wrong key");
}

async function checkMultipart(store: Store): Promise<void> {
  const settings = { "topics.dir": "large", "format.class": "ByteArrayFormat", "s3.part.size": 5 << 20 };
  const sink = await testSink(store.sink, { config: { ...store.config, ...settings } });
  const values = Array.from({ length: 12 }, () => randomBytes(1 << 20));
  await sink.put(values.map((value) => ({ value })));
  await sink.close();
  const expected = values.reduce((hash, value) => hash.update(value).update("\n"), createHash("sha256"));
  const [file] = filesIn(join(await store.fetch("large"), "test")) as [string];
  assert.equal(createHash("sha256").update(readFileSync(file)).digest("hex"), expected.digest("hex"));
  console.log("  a file of 12 MiB is uploaded in parts");
}

describeUnless(hasReaders ? !hasMinio() && "minio is not on PATH" : NO_READERS)("S3", () => {
  let scratch: string;
  let minio: MinioServer;
  let s3: Store;
  let directory: Store;
  beforeAll(async () => {
    scratch = realpathSync(mkdtempSync(join(tmpdir(), "moldau-s3-")));
    minio = await MinioServer.start();
    s3 = {
      sink: s3Sink as unknown as SinkConnector,
      config: minio.sinkConfig,
      fetch(folder) {
        const target = join(scratch, "copies", folder);
        download(`${minio.bucket}/${folder}`, { target, env: minio.env });
        return Promise.resolve(target);
      },
    };
    const root = join(scratch, "directory");
    directory = {
      sink: directorySink as unknown as SinkConnector,
      config: { directory: root },
      fetch: (folder) => Promise.resolve(join(root, folder)),
    };
  });
  afterAll(async () => {
    await minio.stop();
    rmSync(scratch, { recursive: true, force: true });
  });

  test("formats", () => checkFormats(s3, { isBrief }));
  test("partitions", () => checkPartitions(s3));
  test("fencing", () => checkFencing(s3));
  if (!includesLong) return;
  describeContract(
    "sink",
    sinkContract(
      s3Sink,
      storeContract(
        () => s3,
        () => minio.kill().then(() => () => minio.restart()),
      ),
    ),
  );
  test("validation", () => checkValidation(s3));
  test("multipart", () => checkMultipart(s3));
  test("outage", () => checkOutage(s3, () => minio.kill().then(() => () => minio.restart())));
  test("kills", () => checkKills(s3));
  test("directory", () => checkPartitions(directory).then(() => checkFencing(directory)));
  test("directory-kills", () => checkKills(directory, { "connector.allowed.paths": scratch }));
});
