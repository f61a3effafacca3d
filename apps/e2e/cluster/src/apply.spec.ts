import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { startCluster } from "@moldau/testkit";

const root = join(__dirname, "../../../..");

test("the testkit applies files, also after a reset, and diff compares the cluster with an export", async () => {
  const cluster = await startCluster({ apply: join(root, "docs/examples/resources/billing.yaml"), direct: true });
  const env = { MOLDAU_BOOTSTRAP: cluster.bootstrap.join() };
  const moldau = (...args: string[]) =>
    promisify(execFile)(process.execPath, [join(root, "apps/cli/bin/moldau.cjs"), ...args], { env });
  try {
    await cluster.reset();
    await moldau("topic", "create", "automatic");
    await moldau("topic", "create", "explicit", "-r", "1");
    const { stdout } = await moldau("export");
    // Only the second topic keeps one replica when brokers join.
    expect(stdout).toMatch(/name: automatic\nspec:\n {2}partitions: \d+\n(?! {2}replicas)/);
    expect(stdout).toMatch(/name: explicit\nspec:\n {2}partitions: \d+\n {2}replicas: 1\n/);
    expect(stdout).toMatch(/KafkaQueue[^]*attempts: 8[^]*KafkaGroup[^]*KafkaUser[^]*KafkaQuota/);
    expect(stdout).not.toContain(readFileSync(join(cluster.dataDir, "secrets/billing/password"), "utf8"));
    const file = join(cluster.dataDir, "export.yaml");
    writeFileSync(file, stdout.replace("attempts: 8", "attempts: 3"));
    await expect(moldau("diff", "-f", file)).rejects.toMatchObject({
      code: 1,
      stdout: "~ queue invoices\n    attempts: 8 -> 3\nPlan: 0 to create, 1 to update, 0 to delete.\n",
    });
  } finally {
    await cluster.stop();
  }
});
