// Workers as processes: the commands, and takeover on Moldau and on Apache Kafka. See ../README.md.
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { prepareReference, ReferenceCluster, referenceVersion } from "../../../support/apache-kafka/reference.mjs";
import { startLocalCluster } from "../../../support/cluster";
import { checkCommands } from "./commands";
import { checkReplay } from "./replay";
import { checkTakeover } from "./takeover";

const parts: Record<string, (folder: string) => Promise<void>> = {
  up: (folder) => checkCommands(folder, { isSecure: false }),
  secure: (folder) => checkCommands(folder, { isSecure: true }),
  replay: checkReplay,
  async takeover(folder) {
    const cluster = await startLocalCluster();
    await checkTakeover(cluster.bootstrap.join(), folder, ["SIGTERM", "SIGKILL", "SIGSTOP"]).finally(() =>
      cluster.stop(),
    );
  },
  async kafka(folder) {
    const missing = prepareReference();
    if (missing) return console.log(`  SKIPPED: ${missing}`);
    console.log(`  Apache Kafka ${referenceVersion}`);
    const options = {
      "offsets.topic.replication.factor": 1,
      "offsets.topic.num.partitions": 1,
      "transaction.state.log.replication.factor": 1,
      "transaction.state.log.num.partitions": 1,
      "transaction.state.log.min.isr": 1,
    };
    const cluster = new ReferenceCluster({ dir: join(folder, "kafka"), options });
    await cluster.start();
    await checkTakeover(cluster.bootstrap, folder, ["SIGTERM", "SIGKILL"]).finally(() => cluster.stop());
  },
};

async function main(): Promise<void> {
  const only = process.argv
    .find((arg) => arg.startsWith("--only="))
    ?.slice("--only=".length)
    .split(",");
  for (const name of only ?? (process.argv.includes("--brief") ? ["up"] : Object.keys(parts))) {
    const part = parts[name];
    if (part === undefined) throw new Error(`--only takes ${Object.keys(parts).join(", ")}`);
    console.log(name);
    const folder = realpathSync(mkdtempSync(join(tmpdir(), "moldau-connect-workers-")));
    await part(folder).finally(() => rmSync(folder, { recursive: true, force: true }));
  }
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
