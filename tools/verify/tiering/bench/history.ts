// Reading history beside a bare download of the same objects, and its effect on a producer's latency.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import { createAdmin, createConsumer } from "@moldau/client";
import { AwsClient } from "aws4fetch";
import { Program } from "../../../support/cluster";
import type { MinioServer } from "../../../support/minio/minio-server";
import { Bucket, isBrief, TIERED } from "../tiered-cluster";
import { median, MIB, printGoal, ratios, ROUNDS, spread, timed } from "./figures";
import { fill, RECORD_BYTES, untilTiered } from "./load";

/** Four times the default cache, so that each pass downloads everything again. */
const BYTES = (isBrief ? 32 : 1024) * MIB;
const SEGMENT_BYTES = BYTES / 16;
const ADDED_MS = 30;
const IDLE_MS = isBrief ? 300 : 4000;

function startHelper(...args: string[]): Program {
  return new Program(fork(join(__dirname, "helper.ts"), args, { stdio: ["ignore", "pipe", "pipe", "ipc"] }));
}

/** Returns MB/s. One GET for each segment, in order; the bytes are discarded. */
async function download(bucket: Bucket, endpoint: string): Promise<number> {
  const { accessKeyId, secretAccessKey } = bucket.minio;
  const signer = new AwsClient({ accessKeyId, secretAccessKey, service: "s3", region: "us-east-1" });
  const keys = (await bucket.keys("segments/")).filter((key) => key.endsWith(".log")).sort();
  let bytes = 0;
  const seconds = await timed(async () => {
    for (const key of keys) {
      const { url, headers } = await signer.sign(`${endpoint}/${bucket.url.slice("s3://".length)}/${key}`);
      const [response] = (await once(get(url, { headers: Object.fromEntries(headers) }), "response")) as [
        IncomingMessage,
      ];
      if (response.statusCode !== 200) throw new Error(`GET ${key}: status ${response.statusCode}`);
      await finished(response.on("data", (chunk: Buffer) => (bytes += chunk.length)));
    }
  });
  return bytes / 1e6 / seconds;
}

/** Returns MB/s. */
async function consume(bootstrap: readonly string[], records: number): Promise<number> {
  await using consumer = createConsumer({ bootstrap });
  const seconds = await timed(async () => {
    await consumer.assign([{ topic: "history", partition: 0, offset: 0 }]);
    for (let count = 0; count < records;) count += (await consumer.poll(1000)).length;
  });
  return (records * RECORD_BYTES) / 1e6 / seconds;
}

async function compareReads(what: string, read: () => Promise<number>, bare: () => Promise<number>): Promise<void> {
  if (!isBrief) await read();
  const [reads, downloads]: [number[], number[]] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    downloads.push(await bare());
    reads.push(await read());
  }
  const ratio = ratios(reads, downloads);
  printGoal(
    `history is read at 0.8 of a bare download${what}: ${spread(ratio, 2)}`,
    median(ratio) >= 0.8,
    `MB/s: ${spread(reads)} by a consumer, ${spread(downloads)} by GET`,
  );
}

async function compareLatencies(
  bootstrap: readonly string[],
  read: () => Promise<number>,
  bare: () => Promise<number>,
): Promise<void> {
  const probe = startHelper("probe", bootstrap.join());
  const takeP99 = async () => (probe.child.send("p99"), ((await once(probe.child, "message")) as [number])[0]);
  const during = async (work: () => Promise<unknown>) => (await takeP99(), await work(), takeP99());
  try {
    await probe.printed(/warm/);
    const [idle, reading, downloading]: [number[], number[], number[]] = [[], [], []];
    for (let round = 0; round < ROUNDS; round++) {
      idle.push(await during(() => delay(IDLE_MS)));
      reading.push(await during(read));
      downloading.push(await during(bare));
    }
    const ratio = ratios(reading, idle);
    printGoal(
      `a producer's p99 at most doubles while history is read: ${spread(ratio, 2)}`,
      median(ratio) <= 2,
      `ms: ${spread(idle, 1)} idle, ${spread(reading, 1)} beside the consumer, ${spread(downloading, 1)} beside a bare download`,
    );
  } finally {
    await probe.stop();
  }
}

export async function measureHistory(minio: MinioServer): Promise<void> {
  const bucket = new Bucket(minio, "history");
  const data = mkdtempSync(join(tmpdir(), "moldau-tiering-bench-"));
  const config = { "log.retention.check.interval.ms": 200, "log.segment.delete.delay.ms": 0 };
  const proxy = startHelper("proxy", new URL(minio.url).port, `${ADDED_MS}`);
  let cluster = await bucket.startCluster({ data, config });
  try {
    const admin = createAdmin({ bootstrap: cluster.bootstrap });
    await admin.createTopic({ name: "probe" });
    await admin.createTopic({
      name: "history",
      configs: { ...TIERED, "segment.bytes": `${SEGMENT_BYTES}`, "local.retention.bytes": "1" },
    });
    await fill(cluster.bootstrap, "history", BYTES);
    await untilTiered(admin, "history", SEGMENT_BYTES);
    const [local] = await admin.offsetsFor([{ topic: "history", partition: 0, timestamp: "earliest-local" }]);
    await admin.close();
    const read = () => consume(cluster.bootstrap, local!.offset);
    await compareReads("", read, () => download(bucket, minio.url));
    await compareLatencies(cluster.bootstrap, read, () => download(bucket, minio.url));

    await cluster.stop();
    const endpoint = `http://127.0.0.1:${(await proxy.printed(/port (\d+)/))[1]}`;
    cluster = await bucket.startCluster({ data, config, env: { AWS_ENDPOINT_URL: endpoint } });
    await compareReads(`, with ${ADDED_MS} ms added to each request`, read, () => download(bucket, endpoint));
  } finally {
    await Promise.all([cluster.stop(), proxy.stop()]);
    rmSync(data, { recursive: true, force: true });
  }
}
