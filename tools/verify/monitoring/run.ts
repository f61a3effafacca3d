// npm run monitoring-test: the alerts' own tests, and each query of the dashboards asked of a Prometheus that watches a cluster at work.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { dashboards } from "./dashboards";
import { foreignQueries } from "./foreign-dashboard";
import type { Dashboard } from "./grafana";
import { startObservedCluster } from "./observed-cluster";
import { type Prometheus, startPrometheus } from "./prometheus";

const folder = join(__dirname, "../../../deploy/monitoring");
const USAGE = `npm run monitoring-test [-- DASHBOARD.json …]
Tests deploy/monitoring with the programs promtool and prometheus, which are looked for in PATH. Takes half a minute.
For other dashboards of Grafana, such as Strimzi's, it lists the panels and variables that stay empty.`;

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({ options: { help: { type: "boolean" } }, allowPositionals: true });
  if (values.help) {
    console.log(USAGE);
    return 0;
  }
  const missing = ["promtool", "prometheus"].filter((name) => spawnSync(name, ["--version"]).error !== undefined);
  if (missing.length > 0) {
    console.log(`SKIPPED monitoring-test: ${missing.join(" and ")} not found; Debian's package prometheus has them`);
    return 0;
  }
  let failed = 0;
  for (const args of [
    ["check", "rules", "alerts.yaml"],
    ["test", "rules", "alerts.test.yaml"],
  ]) {
    if (spawnSync("promtool", args, { cwd: folder, stdio: "inherit" }).status !== 0) failed++;
  }
  failed += await emptyPanels(positionals);
  console.log(failed === 0 ? "monitoring-test passed" : `monitoring-test: ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

/** Prints what each panel gets from a cluster that works, and returns how many get nothing. */
async function emptyPanels(foreignFiles: readonly string[]): Promise<number> {
  const stopping = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stopping.abort());
  const cluster = await startObservedCluster(stopping.signal);
  try {
    const prometheus = await startPrometheus({ target: cluster.admin, rules: join(folder, "alerts.yaml") });
    try {
      console.log("a cluster works for 20 seconds, watched by Prometheus …");
      await cluster.work(20_000);
      let empty = 0;
      for (const { title, panel, query } of queriesOf(Object.values(dashboards))) {
        const series = await prometheus.ask(query);
        if (series === 0) empty++;
        console.log(`${series === 0 ? "EMPTY " : "filled"}  ${title} / ${panel}: ${series} series`);
      }
      for (const file of foreignFiles) await reportForeign(prometheus, file);
      const firing = (await prometheus.firing()).map(({ alertname }) => alertname);
      if (firing.length > 0) console.log(`FIRING  ${firing.join(", ")}, although nothing is wrong`);
      return empty + firing.length;
    } finally {
      await prometheus.stop();
    }
  } finally {
    await cluster.stop();
  }
}

async function reportForeign(prometheus: Prometheus, file: string): Promise<void> {
  const all = foreignQueries(file);
  const empty = [];
  for (const { name, queries } of all) {
    if ((await Promise.all(queries.map((query) => prometheus.ask(query)))).includes(0)) empty.push(name);
  }
  console.log(`${file}: ${all.length - empty.length} of ${all.length} panels and variables are filled`);
  for (const name of empty) console.log(`  empty: ${name}`);
}

function* queriesOf(all: readonly Dashboard[]): Generator<{ title: string; panel: string; query: string }> {
  for (const { title, rows } of all) {
    for (const { title: panel, queries } of Object.values(rows).flat()) {
      for (const query of Object.values(queries)) {
        yield {
          title,
          panel,
          query: query
            .replaceAll("$__rate_interval", "1m")
            .replace(/\$(job|namespace|strimzi_io_cluster|topic|group)/g, ".*"),
        };
      }
    }
  }
}

main().then(
  (status) => process.exit(status),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
