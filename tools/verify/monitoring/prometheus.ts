// A Prometheus on loopback that watches one process, every three seconds.
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, Program } from "../../support/cluster";
import { temporaryFolder } from "../../support/suites";

export interface Prometheus {
  /** How many series a query finds at the last scrape that succeeded: on a busy machine, some take too long. */
  ask(query: string): Promise<number>;
  /** The labels of the alerts that fire. */
  firing(): Promise<Record<string, string>[]>;
  stop(): Promise<unknown>;
}

interface ApiResponse<Data> {
  status: string;
  error?: string;
  data: Data;
}

/** What the chart's PodMonitor adds, and Strimzi's dashboards select by. */
const POD_LABELS = {
  namespace: "default",
  kubernetes_pod_name: "moldau-broker-0",
  strimzi_io_cluster: "moldau",
  strimzi_io_name: "moldau-kafka",
};

export async function startPrometheus(options: { target: string; rules: string }): Promise<Prometheus> {
  const directory = temporaryFolder("prometheus");
  const config = {
    global: { scrape_interval: "3s", evaluation_interval: "1s" },
    rule_files: [options.rules],
    scrape_configs: [{ job_name: "moldau", static_configs: [{ targets: [options.target], labels: POD_LABELS }] }],
  };
  // JSON is YAML.
  writeFileSync(join(directory, "prometheus.yml"), JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const args = [`--web.listen-address=${address}`, "--config.file=prometheus.yml", "--storage.tsdb.path=data"];
  const server = new Program(spawn("prometheus", args, { cwd: directory }));
  await server.printed(/Server is ready to receive web requests/);
  const get = async <Data>(path: string): Promise<Data> => {
    const response = (await (await fetch(`http://${address}/api/v1/${path}`)).json()) as ApiResponse<Data>;
    if (response.status !== "success") throw new Error(`Prometheus rejected ${path}: ${response.error}`);
    return response.data;
  };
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
    stop: () => server.stop(),
  };
}
