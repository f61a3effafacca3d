// Runs the tools' script with Moldau's versions of Kafka's tools (apps/cli), all in this process, and compares their output with
// that of Kafka's own tools against Apache Kafka. `npm run verify -- conformance --cases twins` does the same in separate processes.
// MOLDAU_TWINS=1 prints every step with its duration and differences.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startCluster } from "@moldau/testkit";
import { compareWithGoldens, comparisons } from "./compare.mjs";
import { start } from "./twins-in-process.mjs";
import { play, script } from "./play.mjs";
import { storeKafkasMinIsr } from "./play-tools.mjs";
import { printToolTable } from "./table.mjs";

let cluster;
let dir;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "moldau-twins-"));
  cluster = await startCluster({
    brokers: 3,
    // The tools list all topics before there is a group.
    offsetsTopic: false,
    config: {
      "default.replication.factor": "1",
      "offsets.topic.num.partitions": "2",
      "offsets.topic.replication.factor": "1",
      "transaction.state.log.num.partitions": "2",
      "transaction.state.log.replication.factor": "1",
      "transaction.state.log.min.isr": "1",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
    },
  });
  await storeKafkasMinIsr(cluster.bootstrap);
}, 120_000);

afterAll(async () => {
  await cluster?.stop();
  rmSync(dir, { recursive: true, force: true });
});

it("print what Kafka's tools print", async () => {
  const say = process.env.MOLDAU_TWINS ? (line) => process.stderr.write(`${line}\n`) : undefined;
  const played = await play(script, { runner: { start }, bootstrap: cluster.bootstrap.join(","), dir, say });
  const results = compareWithGoldens(played, comparisons.twins);
  if (process.env.MOLDAU_TWINS) printToolTable(results, { verbose: true });
  expect(results.length).toBeGreaterThan(150);
  expect(results.filter(({ same, reason }) => !same && !reason).map(({ name }) => name)).toEqual([]);
}, 300_000);
