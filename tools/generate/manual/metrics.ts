// The metrics reference, from the calls that register metrics.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { byName, code, generatedFrom, root, table } from "./markdown";
import { type Metric, registeredMetrics } from "./registered-metrics";

/** A file belongs to the first section whose folder contains it. `prefix` is for a service whose metrics are in several files. */
const sections: readonly { title: string; folder: string; prefix?: string }[] = [
  { title: "Gateway", folder: "libs/roles/gateway/" },
  { title: "Broker", folder: "libs/roles/broker/" },
  { title: "Coordinator", folder: "libs/roles/coordinator/" },
  { title: "Controller", folder: "libs/roles/controller/" },
  { title: "Controller, with tiered storage", folder: "libs/drivers/cluster-bucket/" },
  { title: "Process", folder: "libs/drivers/" },
  { title: "Schema registry", folder: "libs/services/schema-registry/" },
  { title: "REST proxy", folder: "libs/services/rest-proxy/" },
  { title: "SQL server", folder: "libs/sql/", prefix: "moldau_sql_" },
  { title: "Connect worker", folder: "libs/connect/connect-worker/" },
  { title: "Kubernetes operator", folder: "apps/operator/" },
];

/** The metrics that `createServiceMetrics` adds to every HTTP service. */
const httpMetrics: readonly Metric[] = [
  { name: "requests_total", type: "counter", help: "Completed HTTP requests.", labels: ["route", "status"] },
  { name: "request_seconds", type: "histogram", help: "Duration of HTTP requests.", labels: ["route"] },
];

function metricsOf(file: string): Metric[] {
  const text = readFileSync(join(root, file), "utf8");
  // The exporters pass the name and help of their counter to collector.ts, which registers it.
  if (file.endsWith("/telemetry/src/collector.ts")) return [];
  const exported = /const counter = \["(\w+)", "(.+)"\]/.exec(text);
  if (exported) return [{ name: exported[1]!, type: "counter", help: exported[2]!, labels: ["outcome"] }];
  if (!/\bmetrics\s*\.(counter|gauge|histogram)\(/.test(text)) return [];
  const metrics = registeredMetrics(file, text);
  const prefix = /createServiceMetrics\("(\w+)"\)/.exec(text)?.[1];
  return prefix ? [...httpMetrics, ...metrics].map((each) => ({ ...each, name: `${prefix}_${each.name}` })) : metrics;
}

function sourceFiles(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (!entry.isDirectory()) return /(?<!\.spec)\.ts$/.test(entry.name) ? [folder + entry.name] : [];
    return /^(node_modules|dist|generated|testing|bench)$/.test(entry.name)
      ? []
      : sourceFiles(`${folder}${entry.name}/`);
  });
}

export function metricsPage(): string {
  const found = ["libs/", "apps/operator/src/"].flatMap(sourceFiles).flatMap((file) =>
    metricsOf(file).map((metric) => {
      const section = sections.find(({ folder }) => file.startsWith(folder));
      if (section === undefined) throw new Error(`${file} registers metrics; add its folder to ${__filename}`);
      const prefix = metric.name.startsWith("moldau_") ? "" : (section.prefix ?? "");
      return { ...metric, name: prefix + metric.name, section };
    }),
  );
  const tables = sections.map((section) => {
    const rows = found
      .filter((metric) => metric.section === section)
      .sort(byName)
      .map(({ name, type, labels, help }) => [
        code(name),
        type,
        labels.map(code).join(", "),
        help.replace(/\.?$/, "."),
      ]);
    return `## ${section.title}\n\n${table(["Metric", "Type", "Labels", "Description"], rows)}`;
  });
  return `${generatedFrom("the calls that register metrics in libs")}

# Metrics reference

Each process serves the metrics of its roles in Prometheus format at \`GET /metrics\` on its admin port. The schema registry, the REST proxy and the SQL server serve theirs at
\`GET /metrics\` on their own ports. Moldau has no JMX. [Monitoring](../operations/monitoring.md) covers scraping, dashboards and alerts.

- Names that begin with \`kafka_\` follow the conventions of Kafka's JMX exporter and of kafka_exporter. Names that begin with \`moldau_\` are specific to Moldau.
- They mean what they mean in Kafka, with these differences: consumers' fetches have \`request="Fetch"\`, and replication is not a request; \`remotefetchbytes\` counts downloads, not responses; the ISR counters include the controller's changes; \`kafka_broker_info\` has no \`address\`, since that depends on the gateway; and [lag](../operations/monitoring.md#consumer-lag) is never -1.
- Some metrics appear only when their feature is in use, for example TLS, quotas or tracing.
- The admin port also serves the standard \`process_\` and \`nodejs_\` metrics of prom-client, which are not listed here.

${tables.join("\n\n")}
`;
}
