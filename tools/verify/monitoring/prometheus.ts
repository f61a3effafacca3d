// A Prometheus on loopback that watches one process, every three seconds.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePort } from "../../support/cluster";

export interface Prometheus {
  /** How many series a query finds at the last scrape that succeeded: on a busy machine, some take too long. */
  ask(query: string): Promise<number>;
  /** The labels of the alerts that fire. */
  firing(): Promise<Record<string, string>[]>;
  stop(): Promise<void>;
}

interface Answer<Data> {
  status: string;
  error?: string;
  data: Data;
}

const READY_MS = 30_000;
/** What the chart's PodMonitor adds, and Strimzi's dashboards select by. */
const POD_LABELS = {
  namespace: "default",
  kubernetes_pod_name: "moldau-broker-0",
  strimzi_io_cluster: "moldau",
  strimzi_io_name: "moldau-kafka",
};

export async function startPrometheus(options: { target: string; rules: string }): Promise<Prometheus> {
  const directory = mkdtempSync(join(tmpdir(), "moldau-prometheus-"));
  const config = {
    global: { scrape_interval: "3s", evaluation_interval: "1s" },
    rule_files: [options.rules],
    scrape_configs: [{ job_name: "moldau", static_configs: [{ targets: [options.target], labels: POD_LABELS }] }],
  };
  // JSON is YAML.
  writeFileSync(join(directory, "prometheus.yml"), JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const child = spawn(
    "prometheus",
    [
      `--web.listen-address=${address}`,
      "--config.file=prometheus.yml",
      "--storage.tsdb.path=data",
      "--log.level=error",
    ],
    { cwd: directory, stdio: ["ignore", "inherit", "inherit"] },
  );
  const exit = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  const stop = async (): Promise<void> => {
    child.kill("SIGTERM");
    await exit;
    rmSync(directory, { recursive: true, force: true });
  };
  const get = async <Data>(path: string): Promise<Data> => {
    const answer = (await (await fetch(`http://${address}/api/v1/${path}`)).json()) as Answer<Data>;
    if (answer.status !== "success") throw new Error(`Prometheus refused ${path}: ${answer.error}`);
    return answer.data;
  };
  const deadlineMs = performance.now() + READY_MS;
  while (
    !(await fetch(`http://${address}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    ))
  ) {
    if (child.exitCode !== null || performance.now() > deadlineMs) {
      await stop();
      throw new Error("Prometheus did not start");
    }
    await delay(50);
  }
  return {
    async ask(query) {
      const { result } = await get<{ result: { values: [number, string][] }[] }>("query?query=up[5m]");
      const time = result[0]?.values.filter(([, up]) => up === "1").at(-1)?.[0];
      if (time === undefined) throw new Error("no scrape has succeeded");
      return (await get<{ result: unknown[] }>(`query?time=${time}&query=${encodeURIComponent(query)}`)).result.length;
    },
    firing: async () => {
      const { alerts } = await get<{ alerts: { state: string; labels: { alertname: string } }[] }>("alerts");
      return alerts.filter(({ state }) => state === "firing").map(({ labels }) => labels);
    },
    stop,
  };
}
