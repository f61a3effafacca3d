// Sends the same requests to Kafka's worker and to Moldau's. See ../README.md.
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fetchJars } from "../../../support/apache-kafka/maven.mjs";
import { startLocalCluster, until } from "../../../support/cluster";
import type { ConnectApi } from "../../../support/connect/connect-api";
import {
  type JavaWorker,
  javaWorkerVersion,
  prepareJavaWorker,
  startJavaWorker,
} from "../../../support/connect/java-worker";
import { startMoldauWorker } from "../../../support/connect/moldau-worker";
import { describeUnless, isBrief } from "../../../support/suites";
import { INPUT, stepsFor } from "./calls";
import { compare, isListed, type Response } from "./compare";
import { migrate } from "./migration";

/** Kafka's routes for loggers need Log4j. */
const log4j = join(__dirname, "../../../support/apache-kafka/.work/connect-log4j");

/** The responses by title, with `own` replaced, so that those of two workers can be compared. */
async function record(api: ConnectApi, folder: string, own: string): Promise<Map<string, Response>> {
  mkdirSync(join(folder, own));
  writeFileSync(join(folder, own, "in.txt"), INPUT);
  const responses = new Map<string, Response>();
  for (const { title, method, path, body, until: isReady } of stepsFor(own, join(folder, own))) {
    if (isReady)
      await until(`${own} is ready for ${title}`, () => isReady(api), { timeoutMs: 60_000, intervalMs: 100 });
    const response = await until(`${title} meets no rebalance`, async () => {
      const attempt = await api.request(method, path, body);
      return (attempt.status !== 409 || title.includes("exists")) && attempt;
    });
    responses.set(title, JSON.parse(JSON.stringify(response).replaceAll(own, "OWN")) as Response);
  }
  return responses;
}

function report(kafka: Map<string, Response>, moldau: Map<string, Response>): void {
  let different = 0;
  for (const [title, expected] of kafka) {
    const lines = compare(title, { kafka: expected, moldau: moldau.get(title)! });
    if (lines.length === 0) continue;
    different++;
    console.log([title, ...lines].join("\n    "));
  }
  const listed = [...kafka.keys()].filter(isListed).length;
  console.log(
    `${kafka.size} requests beside Kafka Connect ${javaWorkerVersion}: ${different} differ, apart from ${listed} listed statuses`,
  );
  expect(different).toBe(0);
}

async function compareWorkers(): Promise<void> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "moldau-connect-rest-")));
  const cluster = await startLocalCluster({ config: { "group.initial.rebalance.delay.ms": 0 } });
  const bootstrap = cluster.bootstrap.join();
  const workers: JavaWorker[] = [];
  const kept = (worker: JavaWorker): JavaWorker => (workers.push(worker), worker);
  const startKafka = () =>
    startJavaWorker({ bootstrap, classPath: [join(log4j, "*")], properties: { "group.id": "own-kafka" } }).then(kept);
  const startMoldau = (group: string) =>
    startMoldauWorker({
      bootstrap,
      // Kafka's worker has no transactions by default, and their markers would shift the offsets of the sink.
      properties: { "group.id": group, "connector.allowed.paths": folder, "exactly.once.source.support": "disabled" },
    }).then(kept);
  try {
    const [kafka, moldau] = await Promise.all([startKafka(), startMoldau("own-moldau")]);
    report(...(await Promise.all([record(kafka.api, folder, "own-kafka"), record(moldau.api, folder, "own-moldau")])));
    await moldau.stop();
    if (isBrief) return;
    await kafka.api.delete("bad");
    await migrate(folder, kafka, {
      "Moldau's worker after Kafka's": () => startMoldau("own-kafka"),
      "Kafka's worker after Moldau's": startKafka,
    });
  } catch (error) {
    for (const { url, program } of workers) console.error(`${url}:\n${program.output.slice(-2_000)}`);
    throw error;
  } finally {
    await Promise.all(workers.map((worker) => worker.stop("SIGKILL")));
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

describeUnless(prepareJavaWorker() ?? fetchJars(join(__dirname, "log4j.xml"), log4j))("beside Kafka's worker", () => {
  test(isBrief ? "responses" : "responses and migration", compareWorkers);
});
