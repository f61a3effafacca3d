// Tests in JavaScript have no compiler to report a misspelled option. Ignoring one would let a test pass without the
// fault or the topic that it describes.
import { entriesOf, nearestName } from "@moldau/base";
import type { TestCluster, TestClusterOptions, TopicToCreate } from "./api";

type Names<Options> = Readonly<Record<keyof Options, true>>;
type Call =
  | "waitForRecords"
  | "waitForGroup"
  | "settled"
  | "moveLeader"
  | "cutConnections"
  | "failRequests"
  | "delayRequests"
  | "expireMember";
type OptionsOf<Name extends Call> = Extract<Parameters<TestCluster[Name]>[number], object>;

const CLUSTER_OPTIONS: Names<TestClusterOptions> = {
  mode: true,
  controllers: true,
  brokers: true,
  coordinators: true,
  gateways: true,
  advertise: true,
  racks: true,
  dataDir: true,
  externalListener: true,
  externalAddresses: true,
  config: true,
  telemetry: true,
  direct: true,
  readyMs: true,
  offsetsTopic: true,
  clientListener: true,
  tls: true,
  sasl: true,
  registry: true,
  rest: true,
  sql: true,
  connect: true,
  apply: true,
  secretsDir: true,
};
const TOPIC_OPTIONS: Names<TopicToCreate> = { partitions: true, replicationFactor: true, configs: true, records: true };
const CALL_OPTIONS: { readonly [Name in Call]: Names<OptionsOf<Name>> } = {
  waitForRecords: { timeoutMs: true },
  waitForGroup: { timeoutMs: true, topics: true },
  settled: { timeoutMs: true },
  moveLeader: { timeoutMs: true, partition: true, to: true },
  cutConnections: { clientId: true },
  failRequests: { api: true, clientId: true, count: true, error: true, applied: true },
  delayRequests: { api: true, clientId: true, count: true, delayMs: true },
  expireMember: { memberId: true, clientId: true },
};

/** The error for a value that no state of the cluster would make valid. It has Node's code for such an error. */
export function invalidArgument(message: string): TypeError {
  return Object.assign(new TypeError(message), { code: "ERR_INVALID_ARG_VALUE" });
}

/** Only a warning, because programs that pass further options to `startCluster` must keep working. */
export function warnOfUnknownOptions(options: TestClusterOptions): void {
  const problem = problemOf("startCluster", options, CLUSTER_OPTIONS);
  if (problem !== undefined) process.emitWarning(problem, "MoldauWarning");
}

/** Returns the options of a call, unless one is unknown. */
export function checked<Given>(call: Call, options: Given): Given {
  const problem = options === undefined ? undefined : problemOf(call, options, CALL_OPTIONS[call]);
  if (problem !== undefined) throw invalidArgument(problem);
  return options;
}

export function checkTopics(topics: Readonly<Record<string, TopicToCreate>>): void {
  if (!isOptions(topics))
    throw invalidArgument("createTopics takes topics by name, such as { orders: { partitions: 3 } }");
  for (const [name, topic] of entriesOf(topics)) {
    const problem = problemOf(`createTopics: the topic ${name}`, topic, TOPIC_OPTIONS);
    if (problem !== undefined) throw invalidArgument(problem);
    const index = topic.records?.findIndex((record) => typeof record !== "string" && record?.value === undefined) ?? -1;
    if (index >= 0) {
      throw invalidArgument(
        `createTopics: record ${index} of ${name} has no value; pass a string, or { key, value: JSON.stringify(data) }`,
      );
    }
  }
}

function problemOf(subject: string, options: unknown, known: object): string | undefined {
  const names = Object.keys(known);
  if (!isOptions(options)) return `${subject} needs an object with the options ${names.join(", ")}`;
  const unknown = Object.entries(options).find(([name, value]) => value !== undefined && !names.includes(name))?.[0];
  if (unknown === undefined) return undefined;
  const nearest = nearestName(unknown, names);
  const remedy = nearest === undefined ? `its options are ${names.join(", ")}` : `did you mean ${nearest}?`;
  return `${subject} has no option ${unknown}; ${remedy}`;
}

function isOptions(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
