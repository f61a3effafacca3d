import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { explain, readReport, type Reason } from "./reports";
import { type Result, skipped } from "./results";
import type { Stage } from "./stage";

/** For suites with many short-lived consumers. */
export const NO_JOIN_DELAY = "group.initial.rebalance.delay.ms=0";

export interface SuiteOptions {
  readonly needsRest?: boolean;
  /** `key=value` that the suite expects of the cluster. */
  readonly config?: readonly string[];
  /** Used unless `--suite` gives one. */
  readonly command?: string;
}

/** Runs tests that others wrote against an empty cluster, and compares their failures with reasons/NAME.json. */
export async function runSuite(stage: Stage, name: string, options: SuiteOptions = {}): Promise<Result[]> {
  const command = stage.options.suites.get(name) ?? options.command;
  if (command === undefined) return skipped(name, `give the command that runs it with --suite ${name}=COMMAND`);
  const cluster = await stage.cluster({ config: options.config });
  const registry = await cluster.registry();
  const rest = options.needsRest ? await cluster.rest({ registryUrl: registry.url }) : undefined;
  const report = join(stage.dir, "report");
  const suite = stage.shell(command, {
    BOOTSTRAP: cluster.bootstrap,
    REGISTRY_URL: registry.url,
    REST_URL: rest?.url ?? "",
    REPORT: report,
  });
  await suite.ended;
  const results = existsSync(report) ? readReport(readFileSync(report, "utf8")) : [];
  if (results.length === 0) throw new Error(`no test is in $REPORT: ${suite.output().slice(-350)}`);
  const reasons = join(__dirname, "reasons", `${name}.json`);
  return explain(results, existsSync(reasons) ? (JSON.parse(readFileSync(reasons, "utf8")) as Reason[]) : []);
}
