// npm run backup-test: the commands for backups as processes, with a real S3 server and Apache Kafka.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { openObjectStore } from "@moldau/object-store";
import { startCluster } from "@moldau/testkit";
import { CONTRACT, keysOf } from "../../../libs/drivers/object-store/src/testing/contract";
import { prepareReference, ReferenceCluster, referenceVersion } from "../../support/apache-kafka/reference.mjs";
import { commandFor } from "./command";
import { digestOf, setUp, write } from "./data";
import { testEarlierRelease } from "./earlier-release";
import { testGroupTypes } from "./group-types";
import { hasS3Server, startS3Server } from "./s3-server";

const USAGE = `npm run backup-test [-- --brief]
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

async function testContract(env: Record<string, string>): Promise<void> {
  const checks = Object.entries(CONTRACT).map(async ([name, check], index) => {
    const open = () => openObjectStore(`s3://${BUCKET}/contract/${index}`, { env, partBytes: PART_BYTES });
    await check({ store: await open(), other: await open(), partBytes: PART_BYTES });
    console.log(`the store ${name}`);
  });
  await Promise.all(checks);
}

async function test(directory: string, isBrief = false): Promise<void> {
  const env = { ...(await startS3Server(join(directory, "s3"), BUCKET)), HOME: directory };
  await testContract(env);
  const store = await openObjectStore(AT, { env });
  const source = await startCluster({ config, direct: true, dataDir: join(directory, "source") });
  const target = await startCluster({ config, direct: true, dataDir: join(directory, "target") });
  const [atSource, atTarget] = [commandFor(env, source.bootstrap), commandFor(env, target.bootstrap)];
  await setUp(source.bootstrap);
  await write(source.bootstrap, 50);

  const withWrongKey = commandFor({ ...env, AWS_SECRET_ACCESS_KEY: "mistyped" }, source.bootstrap);
  await withWrongKey(`backup ${AT}`, { status: 1, prints: /check the credentials/ });
  await atSource("backup s3://missing", { status: 1, prints: /the bucket must exist/ });
  let files: string[] = [];
  const watchFiles = async (): Promise<void> => {
    for (; files.length < 5; await delay(20)) files = await keysOf(store, "records/");
  };
  await Promise.all([atSource(`backup ${AT}`, { killWhen: () => files.length >= 5 }), watchFiles()]);
  await atTarget(`restore ${AT}`, { status: 1, prints: /is unfinished/ });
  await atSource(`backup ${AT}`, { prints: /snapshot 1: 1 topic, 45,000 records/ });
  await write(source.bootstrap, 1);
  await atSource(`backup ${AT}`, { prints: /46,000 records.*copied 1,000 records/ });
  await atSource(`backup prune ${AT} --keep 1`, { prints: /deleted 1 snapshot/ });
  await atSource(`backup verify ${AT}`, { prints: /is whole/ });

  const segment = join(target.dataDir, "broker-1/orders-0/00000000000000000000.log");
  await atTarget(`restore ${AT}`, { killWhen: () => sizeOf(segment) > 10_000_000 });
  await atTarget("cluster health", { status: 1, prints: /a restore is unfinished/ });
  await atTarget(`restore ${AT}`, { prints: /restored and verified/ });
  const expected = await digestOf(source.bootstrap);
  const compare = async (where: string, bootstrap: readonly string[], prefix?: string): Promise<void> => {
    assert.equal(await digestOf(bootstrap, prefix), expected);
    console.log(`the same ${where}: ${expected}`);
  };
  await compare("in the restored cluster", target.bootstrap);

  const locations = [`s3://${BUCKET}/earlier`, ...(isBrief ? [] : [join(directory, "earlier")])];
  await testEarlierRelease(directory, env, source.bootstrap, locations);

  const reason = isBrief ? "--brief" : prepareReference(console.log);
  if (reason) console.log(`SKIPPED Apache Kafka: ${reason}`);
  else {
    const kafka = new ReferenceCluster({ dir: join(directory, "kafka"), options: config });
    await kafka.start();
    const atKafka = commandFor(env, [kafka.bootstrap]);
    await atKafka(`restore ${AT}`, { prints: /restored and verified/ });
    await compare(`in Apache Kafka ${referenceVersion}`, [kafka.bootstrap]);
    await atKafka("backup s3://backups/kafka", { prints: /1 group.*1 quota, 1 ACL/ });
    await kafka.stop();
    await atTarget("restore s3://backups/kafka --prefix back.", { prints: /restored and verified/ });
    await compare("after the way back", target.bootstrap, "back.");
    await testGroupTypes(directory);
  }

  const [damaged] = (await keysOf(store, "records/")) as [string];
  await store.put(damaged, (await store.get(damaged))!.fill("rot", 0, 3));
  await atSource(`backup verify ${AT}`, { status: 1, prints: /does not match its checksum/ });
  await Promise.all([source.stop(), target.stop()]);
}

async function main(): Promise<string> {
  const { values } = parseArgs({ options: { brief: { type: "boolean" }, help: { type: "boolean" } } });
  if (values.help) return USAGE;
  if (!hasS3Server()) return "SKIPPED backup-test: minio not found; conda-forge has it as minio-server";
  const directory = mkdtempSync(join(tmpdir(), "moldau-backup-test-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));
  await test(directory, values.brief);
  return "backup-test passed";
}

main().then(
  (verdict) => {
    console.log(verdict);
    process.exit(0);
  },
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
