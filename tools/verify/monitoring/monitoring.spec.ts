import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { HEALTH_CHECKS } from "@moldau/extensions";
import { createMetrics, createTestTelemetry } from "@moldau/telemetry";
import { startCluster } from "@moldau/testkit";
import { parse } from "yaml";
import { dashboards } from "./dashboards";
import { grafanaJson } from "./grafana";

interface Rules {
  groups: {
    rules: {
      alert?: string;
      record?: string;
      expr: string;
      labels: { check?: string };
      annotations?: { runbook_url?: string };
    }[];
  }[];
}
interface RuleTests {
  tests: { alert_rule_test?: { alertname: string; exp_alerts?: unknown[] }[] }[];
}

const root = join(__dirname, "../../..");
const read = (path: string) => readFileSync(join(root, path), "utf8");
const rules = (parse(read("deploy/monitoring/alerts.yaml")) as Rules).groups.flatMap((group) => group.rules);
const alerts = rules.filter(({ alert }) => alert !== undefined);

it.each(Object.entries(dashboards))(
  "%s is what its description makes (npm run generate -- dashboards)",
  (name, dashboard) => {
    expect(read(`deploy/monitoring/${name}`)).toBe(grafanaJson(dashboard));
  },
);

it("each alert has a case in which it is silent and one in which it fires, and links to its entry in the manual", () => {
  const { tests } = parse(read("deploy/monitoring/alerts.test.yaml")) as RuleTests;
  const cases = tests.flatMap(({ alert_rule_test = [] }) => alert_rule_test);
  const manual = read("docs/reference/problems.md");
  for (const { alert, annotations } of alerts) {
    const own = cases.filter(({ alertname }) => alertname === alert);
    expect({ alert, fires: own.map(({ exp_alerts = [] }) => exp_alerts.length > 0) }).toEqual({
      alert,
      fires: [false, true],
    });
    expect(manual).toContain(`\n### ${alert}\n`);
    expect(annotations?.runbook_url).toMatch(new RegExp(`docs/reference/problems.md#${alert!.toLowerCase()}$`));
  }
  expect(manual.match(/^### Moldau\w+$/gm)).toHaveLength(alerts.length);
});

it("alerts, health checks and the manual share one list", () => {
  const rows = [...read("docs/reference/problems.md").matchAll(/^\| `([a-z-]+)` \|.*\| (`Moldau.*) \|$/gm)];
  expect(rows.map(([, check]) => check)).toEqual(HEALTH_CHECKS);
  for (const { alert, expr, labels } of alerts) {
    const documented = rows.filter(([, , names]) => names!.includes(`\`${alert}\``)).map(([, check]) => check);
    const named = labels.check ?? /check=~?"([^"]+)"/.exec(expr)![1]!;
    // These alerts derive their check from the role.
    if (named.includes("$labels.role")) expect(documented).toContain("gateways");
    else expect([alert, documented]).toEqual([alert, named.split("|")]);
  }
});

it("no rule adds up the series of several clusters", () => {
  const groupings = rules.flatMap(({ expr }) => expr.match(/\b(sum|max|min|count|avg) ?(by \([^)]*\)|\()/g) ?? []);
  expect(groupings.length).toBeGreaterThan(10);
  expect(groupings.filter((grouping) => !grouping.includes("job, namespace, strimzi_io_cluster"))).toEqual([]);
});

it("dashboards and alerts use metrics that a cluster has", async () => {
  const telemetry = { ...createTestTelemetry(), metrics: createMetrics({ process: true }) };
  const bucket = mkdtempSync(join(tmpdir(), "moldau-bucket-"));
  const config = {
    "remote.log.storage.system.enable": "true",
    "moldau.remote.storage.url": pathToFileURL(bucket).href,
  };
  const cluster = await startCluster({ telemetry, offsetsTopic: true, config });
  const text = await cluster.metrics();
  await cluster.stop();
  rmSync(bucket, { recursive: true });
  // Only with certificates between the roles.
  const known = new Set(["moldau_cluster_certificate_expires_seconds", ...rules.flatMap(({ record }) => record ?? [])]);
  // Workers serve their metrics themselves.
  for (const name of read("docs/reference/metrics.md").match(/\bmoldau_connect_\w+/g)!) known.add(name);
  for (const [, name, kind] of text.matchAll(/^# TYPE (\S+) (\S+)$/gm))
    known.add(kind === "histogram" ? `${name}_bucket` : name!);
  const queries = [...rules.map(({ expr }) => expr), JSON.stringify(dashboards)].join("\n");
  const used = new Set(queries.match(/\b(kafka|moldau|process)_[\w:]+/g));
  // The variables of Strimzi's dashboards come from these.
  for (const name of ["broker_info", "cluster_partition_replicascount"]) expect(text).toContain(`\nkafka_${name}{`);
  expect(text).toMatch(/^kafka_server_raftmetrics_current_state\{.*current_state="leader"\} 1$/m);
  expect(used.size).toBeGreaterThan(20);
  expect([...used].filter((name) => !known.has(name))).toEqual([]);
});
