import { parseArgs } from "node:util";
import type { Scale } from "./plan";
import { type Kind, kindNames } from "./systems/catalog";

export interface Options {
  scale: Scale;
  kinds: Kind[];
  /** Names of workloads; undefined: all. */
  workloads: string[] | undefined;
  brokers: (1 | 3)[];
  rounds: number | undefined;
  /** Folder for the table, the JSON and the plots; undefined: print the table only. */
  out: string | undefined;
  /** Render this JSON again instead of measuring. */
  render: string | undefined;
  profiles: string | undefined;
  dataDir: string | undefined;
  port: number;
  list: boolean;
}

export const usage = `Compares Moldau in its different shapes with Apache Kafka on this machine, and reports which goals are met.

  --quick              the main goals in about 5 minutes, against a JVM that is still cold
  --table              the table of docs/reference/performance.md, warm, in about 30 minutes (everything takes longer)
  --smoke              run every step briefly, to test the benchmark itself
  --systems LIST       systems to measure: ${kindNames.join(", ")} (default: all available)
  --workloads LIST     only these; --list names them
  --brokers 1|3|1,3    clusters with one broker, with three brokers and replicas, or both (default 1,3)
  --rounds N           rounds per point (default 5; with --quick 3)
  --out DIR            write results.json, README.md and SVG plots there
  --render FILE        render the table and plots of an existing results.json again (with --out)
  --cpu-prof DIR       write CPU profiles of Moldau's processes with flame graphs (SVG), and print the
                       top functions
  --list               list all workloads and points
  --data DIR           where the systems store their logs (default: the system's temporary folder)
  --port P             first port; the next 600, and those 10,000 above, are used as well (default 19100)
  -h, --help

Sub-commands with options of their own (--help):
  npm run bench -- production   three secured brokers under stock clients, with and without gateways
  npm run bench -- against      this checkout beside a release or another checkout
  npm run bench -- gateway      the cost of a standalone gateway, and what it saves a broker
  npm run bench -- groups       many groups on one coordinator, and takeover after a failure
  npm run bench -- compaction   cost of compaction, and its effect on other clients
  npm run bench -- logins       effect of many logins on producers
  npm run bench -- tenants      effect of a busy tenant on another, and of many tenants on a gateway
  npm run bench -- --connect    change capture beside Debezium
  npm run bench -- --streams    moldau/streams beside Kafka Streams
  npm run bench -- --sql        the SQL server beside Flink SQL

Examples:
  npm run bench -- --quick
  npm run bench -- --table
  npm run bench -- --out figures
  npm run bench -- --systems one,kafka --workloads produce,consume --brokers 1 --rounds 3
  npm run bench -- --systems one --workloads produce --cpu-prof /tmp/profiles
  npm run bench -- --render figures/results.json --out figures`;

/** @throws Error that names the wrong argument */
export function readOptions(args: readonly string[]): Options | "help" {
  const { values } = parseArgs({
    args: [...args],
    options: {
      quick: { type: "boolean", default: false },
      table: { type: "boolean", default: false },
      smoke: { type: "boolean", default: false },
      systems: { type: "string", default: kindNames.join(",") },
      workloads: { type: "string" },
      brokers: { type: "string", default: "1,3" },
      rounds: { type: "string" },
      out: { type: "string" },
      render: { type: "string" },
      "cpu-prof": { type: "string" },
      list: { type: "boolean", default: false },
      data: { type: "string" },
      port: { type: "string", default: "19100" },
      help: { type: "boolean", short: "h", default: false },
    },
  });
  if (values.help) return "help";
  return {
    scale: values.smoke ? "smoke" : values.quick ? "quick" : values.table ? "table" : "full",
    kinds: values.systems.split(",").map((name) => oneOf("--systems", kindNames, name)),
    workloads: values.workloads?.split(","),
    brokers: values.brokers.split(",").map((count) => (oneOf("--brokers", ["1", "3"], count) === "1" ? 1 : 3)),
    rounds: values.rounds === undefined ? undefined : wholeNumber("--rounds", values.rounds, 1),
    out: values.out,
    render: values.render,
    profiles: values["cpu-prof"],
    dataDir: values.data,
    port: wholeNumber("--port", values.port, 1_024),
    list: values.list,
  };
}

export function oneOf<T extends string>(option: string, known: readonly T[], name: string): T {
  const found = known.find((each) => each === name);
  if (found === undefined) throw new Error(`${option}: "${name}" is not one of ${known.join(", ")}`);
  return found;
}

export function wholeNumber(option: string, text: string, least: number): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < least)
    throw new Error(`${option}: "${text}" is not a whole number of at least ${least}`);
  return value;
}
