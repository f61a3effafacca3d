// npm run verify -- backup: the commands for backups as processes, with a real S3 server and Apache Kafka.
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { join } from "node:path";
import { type ObjectStore, openObjectStore } from "@moldau/object-store";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { CONTRACT, keysOf } from "../../../libs/drivers/object-store/src/testing/contract";
import { prepareReference, ReferenceCluster, referenceVersion } from "../../support/apache-kafka/reference.mjs";
import { until } from "../../support/cluster";
import { argumentsOf, check, describeUnless, isBrief, temporaryFolder } from "../../support/suites";
import { commandFor } from "./command";
import { digestOf, setUp, write } from "./data";
import { testEarlierRelease } from "./earlier-release";
import { testGroupTypes } from "./group-types";
import { hasS3Server, startS3Server } from "./s3-server";

const USAGE = `npm run verify -- backup [-- --brief]
Backs a cluster up to MinIO and restores it, both killed halfway. Without --brief also into Apache Kafka and back.`;
const BUCKET = "backups";
/** With characters that a signature has to encode. */
const AT = `s3://${BUCKET}/prüf+1`;
/** The smallest that S3 allows. */
const PART_BYTES = 5 * 1024 * 1024;
const config = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
  "offsets.topic.replication.factor": "1",
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
};

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

argumentsOf(USAGE, {});

// Each test continues with the backup and the clusters of the one before it.
describeUnless(!hasS3Server() && "minio not found; conda-forge has it as minio-server")("backup-test", () => {
  const directory = temporaryFolder("backup-test");
  let env: Record<string, string>;
  let store: ObjectStore;
  let source: TestCluster;
  let target: TestCluster;
  let atSource: ReturnType<typeof commandFor>;
  let atTarget: ReturnType<typeof commandFor>;
  let expected: string;

  beforeAll(async () => {
    env = { ...(await startS3Server(join(directory, "s3"), BUCKET)), HOME: directory };
    store = await openObjectStore(AT, { env });
    source = await startCluster({ config, direct: true, dataDir: join(directory, "source") });
    target = await startCluster({ config, direct: true, dataDir: join(directory, "target") });
    [atSource, atTarget] = [commandFor(env, source.bootstrap), commandFor(env, target.bootstrap)];
    await setUp(source.bootstrap);
    await write(source.bootstrap, 50);
  });
  afterAll(() => Promise.all([source.stop(), target.stop()]));

  for (const [index, [name, run]] of Object.entries(CONTRACT).entries()) {
    test(`the store ${name}`, async () => {
      const open = () => openObjectStore(`s3://${BUCKET}/contract/${index}`, { env, partBytes: PART_BYTES });
      await run({ store: await open(), other: await open(), partBytes: PART_BYTES });
    });
  }

  test("wrong credentials and a missing bucket are named", async () => {
    const withWrongKey = commandFor({ ...env, AWS_SECRET_ACCESS_KEY: "mistyped" }, source.bootstrap);
    await withWrongKey(`backup ${AT}`, { status: 1, prints: /check the credentials/ });
    await atSource("backup s3://missing", { status: 1, prints: /the bucket must exist/ });
  });

  test("a backup continues after a kill, and copies only new records", async () => {
    let files: string[] = [];
    const watchFiles = () =>
      until("five files are stored", async () => (files = await keysOf(store, "records/")).length >= 5, {
        intervalMs: 20,
      });
    await Promise.all([atSource(`backup ${AT}`, { killWhen: () => files.length >= 5 }), watchFiles()]);
    await atTarget(`restore ${AT}`, { status: 1, prints: /is unfinished/ });
    await atSource(`backup ${AT}`, { prints: /snapshot 1: 1 topic, 45,000 records/ });
    await write(source.bootstrap, 1);
    await atSource(`backup ${AT}`, { prints: /46,000 records.*copied 1,000 records/ });
    await atSource(`backup prune ${AT} --keep 1`, { prints: /deleted 1 snapshot/ });
    await atSource(`backup verify ${AT}`, { prints: /is whole/ });
  });

  check("a restore continues after a kill, and equals the source", async () => {
    const segment = join(target.dataDir, "broker-1/orders-0/00000000000000000000.log");
    await atTarget(`restore ${AT}`, { killWhen: () => sizeOf(segment) > 10_000_000 });
    await atTarget("cluster health", { status: 1, prints: /a restore is unfinished/ });
    await atTarget(`restore ${AT}`, { prints: /restored and verified/ });
    expected = await digestOf(source.bootstrap);
    assert.equal(await digestOf(target.bootstrap), expected);
    return expected;
  });

  test("the last release's backups open", async () => {
    const locations = [`s3://${BUCKET}/earlier`, ...(isBrief ? [] : [join(directory, "earlier")])];
    await testEarlierRelease(env, source.bootstrap, locations);
  });

  describeUnless(isBrief ? "--brief" : prepareReference(console.log))(`Apache Kafka ${referenceVersion}`, () => {
    test("receives a restore, and is backed up again", async () => {
      const kafka = new ReferenceCluster({ dir: join(directory, "kafka"), options: config });
      await kafka.start();
      const atKafka = commandFor(env, [kafka.bootstrap]);
      await atKafka(`restore ${AT}`, { prints: /restored and verified/ });
      assert.equal(await digestOf([kafka.bootstrap]), expected);
      await atKafka("backup s3://backups/kafka", { prints: /1 group.*1 quota, 1 ACL/ });
      await kafka.stop();
      await atTarget("restore s3://backups/kafka --prefix back.", { prints: /restored and verified/ });
      assert.equal(await digestOf(target.bootstrap, "back."), expected);
    });
    test("keeps each type of group", () => testGroupTypes(directory));
  });

  test("verify finds a corrupt file", async () => {
    const [damaged] = (await keysOf(store, "records/")) as [string];
    await store.put(damaged, (await store.get(damaged))!.fill("rot", 0, 3));
    await atSource(`backup verify ${AT}`, { status: 1, prints: /does not match its checksum/ });
  });
});
