// Command line of `npm run verify -- stopwatch`.
import { parseArgs } from "node:util";

export interface StopwatchOptions {
  /** Names of the APIs to measure; empty for all. */
  apis: readonly string[];
  topics: number;
  partitionsPerTopic: number;
  groups: number;
  /** Members of the largest group. */
  members: number;
  transactionalIds: number;
  users: number;
  /** Elements of the largest arrays in requests. */
  elements: number;
  /** Limit for the CPU time of one turn of the event loop. Unit: ms. */
  limitMs: number;
  port: number;
  /** Configuration keys of the server, as key=value. */
  options: readonly string[];
}

/** An invalid argument; printed as one line, with exit status 2. */
export class UsageError extends Error {
  override name = "UsageError";
}

export const help = `Measures how long single requests block the event loop of a server, in CPU time of its main thread.

Starts a one-process cluster, fills it, sends very large and unusual requests to every API, and prints the longest turn of the event
loop for each, with the responsible function. Garbage collection has its own column and does not count.

  --api a,b               measure these APIs only, e.g. Metadata,OffsetFetch
  --topics N              topics of the cluster (default 1000)
  --partitions N          partitions of each topic (default 10)
  --groups N              consumer groups with committed offsets (default 1000)
  --members N             members of the largest group (default 1000)
  --transactional-ids N   transactional ids (default 1000)
  --users N               users with quotas (default 1000)
  --elements N            elements of the largest arrays in requests (default 100000)
  --limit MS              limit for one turn (default 50; raised automatically on slower machines)
  --port P                port of the cluster (default 0: any free port)
  -o key=value            set a configuration key of the cluster

Exit status: 0 every turn within the limit, 1 at least one above it, 2 the run could not be carried out.

Examples:
  npm run verify -- stopwatch
  npm run verify -- stopwatch --api Metadata,DescribeConfigs
  npm run verify -- stopwatch --api JoinGroup --members 5000 --topics 10`;

/**
 * Parses the arguments; undefined for --help.
 * @throws UsageError with one line that says what to do
 */
export function parseOptions(args: readonly string[]): StopwatchOptions | undefined {
  const values = parse(args);
  if (values.help) return undefined;
  const whole = (option: string, text: string, minimum: number): number => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < minimum) {
      throw new UsageError(`--${option} ${text}: give a whole number from ${minimum} on`);
    }
    return value;
  };
  return {
    apis: values.api.split(",").filter((name) => name !== ""),
    topics: whole("topics", values.topics, 1),
    partitionsPerTopic: whole("partitions", values.partitions, 1),
    groups: whole("groups", values.groups, 1),
    members: whole("members", values.members, 1),
    transactionalIds: whole("transactional-ids", values["transactional-ids"], 1),
    users: whole("users", values.users, 1),
    elements: whole("elements", values.elements, 1),
    limitMs: whole("limit", values.limit, 1),
    port: whole("port", values.port, 0),
    options: values.option,
  };
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        api: { type: "string", default: "" },
        topics: { type: "string", default: "1000" },
        partitions: { type: "string", default: "10" },
        groups: { type: "string", default: "1000" },
        members: { type: "string", default: "1000" },
        "transactional-ids": { type: "string", default: "1000" },
        users: { type: "string", default: "1000" },
        elements: { type: "string", default: "100000" },
        limit: { type: "string", default: "50" },
        port: { type: "string", default: "0" },
        option: { type: "string", short: "o", multiple: true, default: [] },
        help: { type: "boolean", short: "h", default: false },
      },
      strict: true,
    }).values;
  } catch (error) {
    throw new UsageError(`${(error as Error).message}; see npm run verify -- stopwatch --help`);
  }
}
