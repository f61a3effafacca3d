import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { argumentsOf, check, describeUnless } from "../../support/suites";
import { dashboards } from "./dashboards";
import { foreignQueries } from "./foreign-dashboard";
import { type ObservedCluster, startObservedCluster } from "./observed-cluster";
import { type Prometheus, startPrometheus } from "./prometheus";

const USAGE = `npm run verify -- monitoring [-- DASHBOARD.json …]
Tests deploy/monitoring with the programs promtool and prometheus, which are looked for in PATH. Takes half a minute.
For other dashboards of Grafana, such as Strimzi's, it lists the panels and variables that stay empty.`;
const { positionals: foreignFiles } = argumentsOf(USAGE, {}, process.argv.filter(existsSync));

const folder = join(__dirname, "../../../deploy/monitoring");
const describeWith = (program: string) =>
  describeUnless(spawnSync(program, ["--version"]).error && `${program} is not on PATH; Debian's prometheus has it`);

describeWith("promtool")("alerts", () => {
  const promtool = (...args: string[]) => execFileSync("promtool", args, { cwd: folder, encoding: "utf8" });

  test("are valid", () => expect(promtool("check", "rules", "alerts.yaml")).toContain("SUCCESS"));
  test("pass their tests", () => expect(promtool("test", "rules", "alerts.test.yaml")).toContain("SUCCESS"));
});

describeWith("prometheus")("a cluster under load", () => {
  let cluster: ObservedCluster;
  let prometheus: Prometheus;

  beforeAll(async () => {
    cluster = await startObservedCluster();
    prometheus = await startPrometheus({ target: cluster.admin, rules: join(folder, "alerts.yaml") });
    console.log("Prometheus scrapes a cluster for 20 seconds …");
    await cluster.work(20_000);
  });
  afterAll(() => Promise.all([prometheus?.stop(), cluster?.stop()]));

  for (const { title, rows } of Object.values(dashboards)) {
    test.each(Object.values(rows).flat())(`fills ${title} / $title`, async ({ queries }) => {
      // A rate needs two scrapes after the first event, and an upload may come late on a busy machine.
      await eventually(async () =>
        expect(await withoutSeries(Object.values(queries).map(withAnyVariable))).toEqual([]),
      );
    });
  }

  test("fires no alert", async () => expect(await prometheus.firing()).toEqual([]));

  for (const file of foreignFiles) {
    check(`is shown in ${file}`, async () => {
      const all = foreignQueries(file);
      expect(all).not.toEqual([]);
      const empty = [];
      for (const { name, queries } of all) if ((await withoutSeries(queries)).length > 0) empty.push(`empty: ${name}`);
      return [`${all.length - empty.length} of ${all.length} panels and variables are filled`, ...empty].join("\n  ");
    });
  }

  async function withoutSeries(queries: readonly string[]): Promise<string[]> {
    const counts = await Promise.all(queries.map((query) => prometheus.ask(query)));
    return queries.filter((_, index) => counts[index] === 0);
  }
});

function withAnyVariable(query: string): string {
  return query.replaceAll("$__rate_interval", "1m").replace(/\$(job|namespace|strimzi_io_cluster|topic|group)/g, ".*");
}
