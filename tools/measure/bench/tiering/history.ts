// Reading history beside a bare download of the same objects, and its effect on a producer's latency.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, get, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import { createAdmin, createConsumer } from "@moldau/client";
import { AwsClient } from "aws4fetch";
import { free, intoOneBuffer } from "../../../../libs/drivers/http-client/src/response-memory";
import { type LocalCluster, Program } from "../../../support/cluster";
import type { MinioServer } from "../../../support/minio/minio-server";
import { Bucket, TIERED } from "../../../support/minio/bucket";
import { describeCpu, meterCpu } from "./cpu";
import { median } from "../figures/statistics";
import { inTurns, printGoal, ratesOf, ratios, spread, timed } from "./figures";
import { BYTES, isSmoke, SEGMENT_BYTES } from "./options";
import { fill, NOT_IN_BUCKET, RECORD_BYTES, untilTiered } from "./load";

const ADDED_MS = 30;
/** Long enough for several hundred latencies. */
const PROBED_MS = isSmoke ? 300 : 2500;

/** The ways to read the records. Each returns the number of bytes that it has read. */
type Readers = Record<"remote" | "bare" | "local", () => Promise<number>>;

function startHelper(...args: string[]): Program {
  return new Program(fork(join(__dirname, "helper.ts"), args, { stdio: ["ignore", "pipe", "pipe", "ipc"] }));
}

/** It has the optimizations of the broker's client. Otherwise, this process's garbage collector would set the rate. */
const agent = new Agent({ keepAlive: true, ...{ onread: intoOneBuffer() } });

/** One GET for each segment, in order; the bytes are discarded. */
async function download(bucket: Bucket, endpoint: string, keys: readonly string[]): Promise<number> {
  const { accessKeyId, secretAccessKey } = bucket.minio;
  const signer = new AwsClient({ accessKeyId, secretAccessKey, service: "s3", region: "us-east-1" });
  let bytes = 0;
  for (const key of keys) {
    const { url, headers } = await signer.sign(`${endpoint}/${bucket.url.slice("s3://".length)}/${key}`);
    const request = get(url, { agent, headers: Object.fromEntries(headers) });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    if (response.statusCode !== 200) throw new Error(`GET ${key}: status ${response.statusCode}`);
    await finished(response.on("data", (chunk: Buffer) => ((bytes += chunk.length), free(chunk))));
  }
  return bytes;
}

async function consume({ bootstrap }: LocalCluster, topic: string, records: number): Promise<number> {
  await using consumer = createConsumer({ bootstrap });
  await consumer.assign([{ topic, partition: 0, offset: 0 }]);
  for (let count = 0; count < records;) count += (await consumer.poll(1000)).length;
  return records * RECORD_BYTES;
}

async function compareReads(what: string, cluster: LocalCluster, minio: MinioServer, readers: Readers): Promise<void> {
  const measured = (read: () => Promise<number>) => async () => {
    const cpuFor = meterCpu(cluster, minio);
    let bytes = 0;
    const seconds = await timed(async () => (bytes = await read()));
    return { rate: bytes / 1e6 / seconds, cpu: cpuFor(bytes) };
  };
  const { bare, remote, local } = await inTurns({
    bare: measured(readers.bare),
    remote: measured(readers.remote),
    local: measured(readers.local),
  });
  const ratio = ratios(ratesOf(remote), ratesOf(bare));
  printGoal(
    `history is read at 0.8 of a bare download${what}: ${spread(ratio, 2)}`,
    median(ratio) >= 0.8,
    `bare download: ${spread(ratesOf(bare))} MB/s; ${describeCpu(bare)}`,
    `consumer of history: ${spread(ratesOf(remote))} MB/s; ${describeCpu(remote)}`,
    `consumer of a local log: ${spread(ratesOf(local))} MB/s; ${describeCpu(local)}`,
  );
}

async function compareLatencies({ bootstrap }: LocalCluster, readers: Readers): Promise<void> {
  const probe = startHelper("probe", bootstrap.join());
  const takeP99 = async () => (probe.child.send("p99"), ((await once(probe.child, "message")) as [number])[0]);
  const beside = (work: () => Promise<unknown>) => async () => {
    await takeP99();
    for (const endMs = performance.now() + PROBED_MS; performance.now() < endMs;) await work();
    return takeP99();
  };
  try {
    await probe.printed(/warm/);
    const { idle, remote, bare, local } = await inTurns({
      idle: beside(() => delay(PROBED_MS + 1)),
      remote: beside(readers.remote),
      bare: beside(readers.bare),
      local: beside(readers.local),
    });
    const ratio = ratios(remote, idle);
    printGoal(
      `a producer's p99 at most doubles while history is read: ${spread(ratio, 2)}`,
      median(ratio) <= 2,
      `ms: ${spread(idle, 1)} idle, ${spread(remote, 1)} beside the consumer of history`,
      `ms: ${spread(bare, 1)} beside a bare download, ${spread(local, 1)} beside the consumer of a local log`,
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
    await admin.createTopic({ name: "probe", configs: NOT_IN_BUCKET });
    await admin.createTopic({
      name: "history",
      configs: { ...TIERED, "segment.bytes": `${SEGMENT_BYTES}`, "local.retention.bytes": "1" },
    });
    await admin.createTopic({ name: "local", configs: { ...NOT_IN_BUCKET, "segment.bytes": `${SEGMENT_BYTES}` } });
    for (const topic of ["local", "history"]) await fill(cluster.bootstrap, topic, BYTES);
    await untilTiered(admin, "history", SEGMENT_BYTES);
    const [localStart] = await admin.offsetsFor([{ topic: "history", partition: 0, timestamp: "earliest-local" }]);
    await admin.close();
    const keys = (await bucket.keys("segments/")).filter((key) => key.endsWith(".log")).sort();
    const readersVia = (endpoint: string): Readers => ({
      remote: () => consume(cluster, "history", localStart!.offset),
      bare: () => download(bucket, endpoint, keys),
      local: () => consume(cluster, "local", localStart!.offset),
    });
    await compareReads("", cluster, minio, readersVia(minio.url));
    await compareLatencies(cluster, readersVia(minio.url));

    await cluster.stop();
    const endpoint = `http://127.0.0.1:${(await proxy.printed(/port (\d+)/))[1]}`;
    cluster = await bucket.startCluster({ data, config, env: { AWS_ENDPOINT_URL: endpoint } });
    await compareReads(`, with ${ADDED_MS} ms added to each request`, cluster, minio, readersVia(endpoint));
  } finally {
    await Promise.all([cluster.stop(), proxy.stop()]);
    rmSync(data, { recursive: true, force: true });
  }
}
