// Workers as processes: the commands, and takeover on Moldau and on Apache Kafka. See ../README.md.
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { prepareReference, ReferenceCluster, referenceVersion } from "../../../support/apache-kafka/reference.mjs";
import { startLocalCluster } from "../../../support/cluster";
import { describeUnless, includesLong } from "../../../support/suites";
import { checkCommands } from "./commands";
import { checkReplay } from "./replay";
import { checkTakeover } from "./takeover";

let folder: string;
beforeEach(() => (folder = realpathSync(mkdtempSync(join(tmpdir(), "moldau-connect-workers-")))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

test("up", () => checkCommands(folder, { isSecure: false }));

if (includesLong) {
  test("secure", () => checkCommands(folder, { isSecure: true }));
  test("replay", () => checkReplay(folder));
  test("takeover", async () => {
    const cluster = await startLocalCluster();
    await checkTakeover(cluster.bootstrap.join(), folder, ["SIGTERM", "SIGKILL", "SIGSTOP"]).finally(() =>
      cluster.stop(),
    );
  });

  describeUnless(prepareReference())(`Apache Kafka ${referenceVersion}`, () => {
    test("a worker continues the task of another", async () => {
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
    });
  });
}
