// Exact aggregates under kill -9, with one SQL server and with three.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { prepareReference } from "../../../support/apache-kafka/reference.mjs";
import { check, describeUnless, isBrief } from "../../../support/suites";
import { type Cluster, clusterKinds, startCluster } from "../deployment/clusters";
import { runScenario } from "./scenario";

const options = { brief: { type: "boolean" }, cluster: { type: "string" }, only: { type: "string" } } as const;
const named = parseArgs({ options }).values.cluster ?? (isBrief ? "split" : undefined);
const kinds = clusterKinds.filter((kind) => named === undefined || kind === named);
if (kinds.length === 0) throw new Error(`--cluster must be one of ${clusterKinds.join(", ")}`);
const kills = isBrief ? 1 : 4;

for (const kind of kinds) {
  describeUnless(kind === "apache-kafka" && prepareReference(console.log))(kind, () => {
    let folder: string;
    let cluster: Cluster;
    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), "moldau-sql-kill-"));
      cluster = await startCluster(kind, folder);
    });
    afterAll(async () => {
      await cluster.stop();
      rmSync(folder, { recursive: true, force: true });
    });

    for (const serverCount of [1, 3]) {
      check(`servers ${serverCount}, kills ${kills}`, async () => {
        const payments = await runScenario({ bootstrap: cluster.bootstrap, folder, serverCount, kills });
        return `exact results for ${payments} payments`;
      });
    }
  });
}
