// A secured cluster with a process for each role and two gateways, and the `moldau` command of its users.
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ClientOptions, optionsFromProperties } from "@moldau/client";
import { callerOf } from "@moldau/e2e-support";
import { launcher, startLocalCluster } from "../../support/cluster";

export const PASSWORD = "a password for this test";

export type SecuredCluster = Awaited<ReturnType<typeof startSecuredCluster>>;

export async function startSecuredCluster(...more: string[]) {
  const args = ["--secure", "--split", "--advertise", "ports", "--gateways", "2", "--brokers", "2", ...more];
  const cluster = await startLocalCluster({ args, readyTimeoutMs: 120_000 });
  const properties = readFileSync(join(cluster.data, "security/admin/client.properties"), "utf8");
  const root = { ...(await optionsFromProperties(properties)), bootstrap: cluster.bootstrap };

  /** The client.properties of a user. */
  function fileOf(user: string): string {
    const file = join(cluster.data, `${user}.properties`);
    const own = properties.replace(/username="admin" password="[^"]*"/, `username="${user}" password="${PASSWORD}"`);
    writeFileSync(file, user === "admin" ? properties : own);
    return file;
  }

  /** Resolves with the exit status and all output. The command's input is the password. */
  function moldau(user: string, line: string): Promise<string> {
    const all = [launcher, ...line.split(" "), "--command-config", fileOf(user)];
    return new Promise((resolve) => {
      const child = execFile(process.execPath, all, (error, out, err) => resolve(`${error?.code ?? 0} ${out}${err}`));
      child.stdin!.on("error", () => undefined).end(`${PASSWORD}\n`);
    });
  }

  /** The sum of a tenant's series over all processes. */
  async function metric(name: string, tenant: string): Promise<number> {
    const text = await (await fetch(`${cluster.adminUrl}/metrics`)).text();
    const series = text.split("\n").filter((line) => line.startsWith(`${name}{`) && line.includes(`"${tenant}"`));
    return series.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
  }

  const clientOf = (username: string): ClientOptions => ({
    ...root,
    sasl: { mechanism: "SCRAM-SHA-512", username, password: PASSWORD },
  });
  const ca = readFileSync(join(cluster.data, "security/ca.crt"), "utf8");
  const service = async (name: string) => callerOf(await cluster.serviceUrl(name), { ca });
  return { ...cluster, service, root, clientOf, fileOf, moldau, metric };
}
