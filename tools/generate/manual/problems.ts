// The tables of problems, and the entries to which the alerts link, from the catalog.
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { HEALTH_CHECKS } from "@moldau/extensions";
import { catalog, type CatalogEntry } from "@moldau/problems";
import { parse } from "yaml";
import { code, generatedFrom, root, table } from "./markdown";

interface Rule {
  alert?: string;
  expr: string;
  labels: { check?: string };
}

/** What concerns the rule of an alert, and not its problem. */
const ALERT_NOTES: Readonly<Record<string, string>> = {
  MoldauRoleMissing:
    "All processes of a role are gone, so `MoldauProcessDown` has no target to report. In Kubernetes, `kubectl describe statefulset` shows why the pods are not running. After you uninstall a cluster, the alert ends within an hour.",
  MoldauProcessDown:
    "If the process is running, check `moldau.admin.listener` and Prometheus's certificate. A standalone gateway that has shut down cleanly does not raise this alert for 15 days; remove it from the targets if it stays down.",
  MoldauUploadsBehind: "With `remote.copy.lag.ms`, raise the threshold of this alert.",
  MoldauQueueBehind: "For a group with a delivery delay, add the delay to the threshold of this alert.",
};

const SECTIONS: readonly (readonly [CatalogEntry["source"], title: string, introduction: string])[] = [
  [
    "health",
    "Health checks",
    "`moldau cluster health`, `moldau doctor` and the console report these. The levels `unreachable` and `denied` make the [status](../operations/monitoring.md#health-checks) `unknown`, and `unsupported` only leaves its check open.",
  ],
  ["doctor", "Doctor", "Only `moldau doctor` finds these. An error makes it exit with status 1."],
  [
    "incident",
    "Incidents",
    "A workload has [lost, skipped or falsified data](../operations/workloads.md#incidents). `moldau workload acknowledge` accepts the damage of any incident.",
  ],
  [
    "streams",
    "Streams warnings",
    "An application receives these codes in `onWarning`. They describe events, so there is nothing to acknowledge.",
  ],
  [
    "mirror",
    "Mirror notes",
    "`moldau mirror create` and `moldau mirror status` print these. A `problem` prevents the creation or the promotion of the [mirror](../operations/mirroring.md).",
  ],
  [
    "balancer",
    "Balancer obstacles",
    "`moldau balancer status` prints these. While the [balancer](../operations/balancer.md) is `blocked`, it needs an operator.",
  ],
];

function alertRules(): (Rule & { alert: string })[] {
  const { groups } = parse(readFileSync(join(root, "deploy/monitoring/alerts.yaml"), "utf8")) as {
    groups: { rules: Rule[] }[];
  };
  const rules = groups.flatMap((group) => group.rules).filter((rule) => rule.alert !== undefined) as (Rule & {
    alert: string;
  })[];
  const [defined, declared] = [rules.map(({ alert }) => alert), catalog().flatMap(({ alerts }) => alerts)];
  const unmatched = [...defined, ...declared].filter((name) => !defined.includes(name) || !declared.includes(name));
  if (unmatched.length > 0)
    throw new Error(`an alert needs a rule in alerts.yaml and a declared problem: ${unmatched.join(", ")}`);
  return rules;
}

/** A page to which `introduction` already links gets no further link. */
function remedyText({ remedy, page }: CatalogEntry, introduction = ""): string {
  const link = page && posix.relative("docs/reference", page);
  return link && !introduction.includes(`(${link})`) ? `${remedy} [Details](${link})` : remedy;
}

export function problemsPage(): string {
  const sections = SECTIONS.map(([source, title, introduction]) => {
    const rows = catalog()
      .filter((entry) => entry.source === source)
      .map((entry) => {
        const { id, key, workload, level, mildIf, cause } = entry;
        const second = workload ?? (mildIf ? `${code(level)}; a warning if ${mildIf}` : code(level));
        return [code(key ?? id), second, cause, remedyText(entry, introduction)];
      });
    const header = source === "incident" ? ["Key", "Workload"] : ["Id", "Level"];
    return `## ${title}\n\n${introduction}\n\n${table([...header, "Cause", "Remedy"], rows)}`;
  });
  const introduction =
    "`moldau explain ID` prints an entry of this page, and also accepts the name of an alert or a check. With `--output json`, commands give each problem its `id`.";
  const checks = `## Checks\n\n\`moldau cluster health --checks\` lists the result of each check. An alert names its check in the label \`check\`.\n\n${checksTable()}`;
  const alerts = `## Alerts\n\n${alertEntries()}`;
  return `${[generatedFrom("libs/cores/problems"), "# Problems", introduction, ...sections, checks, alerts].join("\n\n")}\n`;
}

function checksTable(): string {
  const rules = alertRules();
  const rows = HEALTH_CHECKS.map((check) => {
    const problems = catalog().filter(({ source, checks }) => source === "health" && checks.includes(check));
    // The alerts of nodes derive their check from the role.
    const isOfCheck = ({ labels, expr }: Rule) => {
      const named = labels.check ?? /check=~?"([^"]+)"/.exec(expr)![1]!;
      return named.includes("$labels.role") || named.split("|").includes(check);
    };
    const alerts = rules.filter((rule) => isOfCheck(rule) && problems.some((each) => each.alerts.includes(rule.alert)));
    return [
      code(check),
      problems.map(({ id }) => code(id)).join(", "),
      alerts.map(({ alert }) => code(alert)).join(", "),
    ];
  });
  return table(["Check", "Problems", "Alerts"], rows);
}

function alertEntries(): string {
  const firstAlertByText = new Map<string, string>();
  const entries = alertRules().map(({ alert }) => {
    const problems = catalog().filter(({ source, alerts }) => source === "health" && alerts.includes(alert));
    const lines = problems.map((entry) => `${entry.cause} ${remedyText(entry)}`);
    const text = lines.length === 1 ? lines[0]! : lines.map((line) => `- ${line}`).join("\n");
    const same = text === "" ? undefined : firstAlertByText.get(text);
    if (same === undefined) firstAlertByText.set(text, alert);
    const body = same === undefined ? text : `The causes and remedies are those of [${same}](#${same.toLowerCase()}).`;
    return [`### ${alert}`, body, ALERT_NOTES[alert]].filter(Boolean).join("\n\n");
  });
  return entries.join("\n\n");
}
