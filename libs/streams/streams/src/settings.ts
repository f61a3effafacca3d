// Validates options, which may come from plain JavaScript, and fills in the defaults.
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removedVariableProblem, topicNameProblem, unknownOptionProblem } from "@moldau/base";
import type { ClientOptions } from "@moldau/client";
import type { KafkaStreamsOptions, SharedOptions, StreamsRuntimeOptions, TopologyOptions } from "./api/options";
import { StreamsRuntimeError } from "./errors";

interface Rule {
  accepts(value: unknown): boolean;
  readonly expected: string;
}

const MIB = 1024 * 1024;
const text: Rule = { accepts: (value) => typeof value === "string" && value !== "", expected: "a non-empty string" };
const callback: Rule = { accepts: (value) => typeof value === "function", expected: "a function" };
const name: Rule = {
  accepts: (value) => typeof value === "string" && topicNameProblem(value) === undefined,
  expected: "a name of letters, digits, '.', '_' and '-'",
};
const url: Rule = {
  accepts: (value) => typeof value === "string" && /^https?:\/\//.test(value) && URL.canParse(value),
  expected: "a URL such as http://host:8080",
};
const flag: Rule = { accepts: (value) => typeof value === "boolean", expected: "true or false" };
const configs: Rule = {
  accepts: (value) =>
    typeof value === "object" && value !== null && Object.values(value).every((each) => text.accepts(each)),
  expected: "an object whose values are strings",
};
const checkedByClient: Rule = { accepts: () => true, expected: "" };
const atLeast = (min: number): Rule => ({
  accepts: (value) => Number.isSafeInteger(value) && (value as number) >= min,
  expected: `an integer of at least ${min}`,
});
const orInfinity = (rule: Rule): Rule => ({
  accepts: (value) => value === Infinity || rule.accepts(value),
  expected: `${rule.expected}, or Infinity`,
});
const oneOf = (...words: string[]): Rule => ({
  accepts: (value) => words.includes(value as string),
  expected: words.map((word) => `"${word}"`).join(" or "),
});

const clientRules = {
  bootstrap: checkedByClient,
  clientId: checkedByClient,
  timeoutMs: checkedByClient,
  tls: checkedByClient,
  sasl: checkedByClient,
  traceparent: checkedByClient,
  onEvent: checkedByClient,
} satisfies Record<keyof ClientOptions, Rule>;

const sharedRules = {
  ...clientRules,
  stateDir: text,
  processingGuarantee: oneOf("at_least_once", "exactly_once_v2"),
  commitIntervalMs: atLeast(0),
  cacheBytesMax: atLeast(0),
  bufferBytesMax: atLeast(1),
  uncommittedBytesMax: atLeast(1),
  standbyReplicas: atLeast(0),
  acceptableRecoveryLag: atLeast(0),
  warmupReplicasMax: atLeast(1),
  applicationServer: url,
  sessionTimeoutMs: atLeast(1),
  heartbeatIntervalMs: atLeast(1),
  transactionTimeoutMs: atLeast(1),
  compression: oneOf("none", "gzip", "snappy", "lz4", "zstd"),
  allowAutoTopicCreation: flag,
  rack: text,
  onWarning: callback,
} satisfies Record<keyof SharedOptions, Rule>;

const topologyRules = {
  offsetReset: oneOf("earliest", "latest", "none"),
  storage: oneOf("memory", "disk"),
  cacheBytesMax: atLeast(0),
  replicationFactor: atLeast(1),
  internalTopicConfigs: configs,
  checksOutput: flag,
  stallMsMax: atLeast(1),
  taskIdleMsMax: atLeast(-1),
  streamTime: oneOf("watermarks", "java"),
  upstreamIdleMs: atLeast(0),
  closeWindowsAfterIdleMs: atLeast(1),
  futureMsMax: orInfinity(atLeast(0)),
  lateRecordTopic: name,
  traceRecord: callback,
  onLateRecord: callback,
  onSkippedRecord: callback,
  deadLetterTopic: name,
  onFailure: callback,
  onStateChange: callback,
  onError: callback,
} satisfies Record<keyof TopologyOptions, Rule>;

const texts: Rule = {
  accepts: (value) => Array.isArray(value) && value.every((each) => text.accepts(each)),
  expected: "an array of non-empty strings",
};

const queryHandlerRules = {
  stores: texts,
  authenticate: callback,
  forwardedHeaders: texts,
  tls: { accepts: (value) => typeof value === "object" && value !== null, expected: "an object" },
  parseKey: callback,
  timeoutMs: atLeast(1),
} satisfies Record<string, Rule>;

/** Settings of Kafka Streams whose option is not simply the same name in camel case. */
const javaNames: Readonly<Record<string, string>> = {
  bootstrapservers: "bootstrap",
  brokers: "bootstrap",
  autooffsetreset: "offsetReset",
  numstandbyreplicas: "standbyReplicas",
  maxwarmupreplicas: "warmupReplicasMax",
  maxtaskidlems: "taskIdleMsMax",
  statestorecachemaxbytes: "cacheBytesMax",
  errorsdeadletterqueuetopicname: "deadLetterTopic",
};

export type RuntimeSettings = ReturnType<typeof withDefaults>;

export function readRuntimeOptions(given: StreamsRuntimeOptions): RuntimeSettings {
  const options = read(given, {
    groupId: name,
    chainsTime: flag,
    declaresWorkloads: flag,
    beforeCommit: callback,
    ...sharedRules,
  });
  return withDefaults("runtime", readName("groupId", options.groupId), options);
}

export function readTopologyOptions(given: TopologyOptions): TopologyOptions {
  return completeTopologyOptions(read(given, topologyRules));
}

function completeTopologyOptions(options: TopologyOptions): TopologyOptions {
  const problem = removedVariableProblem(process.env);
  if (problem) throw invalid(problem);
  if (options.streamTime === "java" && options.closeWindowsAfterIdleMs !== undefined)
    throw invalid('closeWindowsAfterIdleMs needs watermarks, so it cannot be used with streamTime "java"');
  return options;
}

export function readStreamsOptions(given: KafkaStreamsOptions): {
  runtime: RuntimeSettings;
  topology: TopologyOptions;
} {
  const options = read(given, { applicationId: name, ...sharedRules, ...topologyRules });
  return {
    runtime: withDefaults("application", readName("applicationId", options.applicationId), options),
    topology: completeTopologyOptions(options),
  };
}

/** Validates the options of the query handler, because a misspelled `authenticate` must not leave the stores open. */
export function readQueryHandlerOptions<O extends object>(given: O): O {
  return read(given, queryHandlerRules);
}

export function readName(option: string, value: unknown): string {
  check(option, value, name);
  return value as string;
}

function withDefaults(
  mode: "application" | "runtime",
  groupId: string,
  options: Omit<StreamsRuntimeOptions, "groupId">,
) {
  const isExactlyOnce = options.processingGuarantee !== "at_least_once";
  const commitIntervalMs = options.commitIntervalMs ?? (isExactlyOnce ? 100 : 1000);
  const { bootstrap, clientId = groupId, timeoutMs, tls, sasl, traceparent, onEvent } = options;
  const client: ClientOptions = { bootstrap, clientId, timeoutMs, tls, sasl, traceparent, onEvent };
  const settings = {
    mode,
    groupId,
    client,
    isExactlyOnce,
    chainsTime: options.chainsTime ?? false,
    beforeCommit: options.beforeCommit,
    allowAutoTopicCreation: options.allowAutoTopicCreation,
    stateDir: options.stateDir ?? join(tmpdir(), "moldau-streams"),
    commitIntervalMs,
    commitsEarly: options.commitIntervalMs === undefined && !isExactlyOnce,
    cacheBytesMax: options.cacheBytesMax ?? 10 * MIB,
    bufferBytesMax: options.bufferBytesMax ?? 8 * MIB,
    uncommittedBytesMax: options.uncommittedBytesMax ?? 16 * MIB,
    standbyReplicas: options.standbyReplicas ?? 0,
    acceptableRecoveryLag: options.acceptableRecoveryLag ?? 10_000,
    warmupReplicasMax: options.warmupReplicasMax ?? 2,
    applicationServer: options.applicationServer,
    sessionTimeoutMs: options.sessionTimeoutMs ?? 6000,
    heartbeatIntervalMs: options.heartbeatIntervalMs ?? 500,
    transactionTimeoutMs: options.transactionTimeoutMs ?? Math.max(30_000, isExactlyOnce ? 2 * commitIntervalMs : 0),
    compression: options.compression,
    rack: options.rack,
    onWarning: options.onWarning,
  };
  if (settings.heartbeatIntervalMs >= settings.sessionTimeoutMs) {
    throw invalid(`heartbeatIntervalMs must be less than sessionTimeoutMs (${settings.sessionTimeoutMs})`);
  }
  if (isExactlyOnce && settings.commitIntervalMs >= settings.transactionTimeoutMs) {
    throw invalid(`commitIntervalMs must be less than transactionTimeoutMs (${settings.transactionTimeoutMs})`);
  }
  return Object.freeze(settings);
}

/** Returns a plain copy. Inherited properties and getters count like own properties, and undefined counts as absent. */
function read<O extends object>(given: O, rules: Readonly<Record<string, Rule>>): O {
  if (typeof given !== "object" || given === null) throw invalid("The options must be an object");
  const remedies = Object.entries(javaNames).flatMap(([java, own]) =>
    own in rules ? [[java, `use ${own}`] as const] : [],
  );
  const problem = unknownOptionProblem(given, { names: Object.keys(rules), remedies: Object.fromEntries(remedies) });
  if (problem !== undefined) throw invalid(problem);
  const options: Record<string, unknown> = {};
  for (const [option, rule] of Object.entries(rules)) {
    const value = (given as Record<string, unknown>)[option];
    if (value === undefined) continue;
    check(option, value, rule);
    options[option] = value;
  }
  return options as O;
}

function check(option: string, value: unknown, rule: Rule): void {
  if (rule.accepts(value)) return;
  const shown = typeof value === "string" ? JSON.stringify(value.slice(0, 80)) : String(value).slice(0, 80);
  throw invalid(`${option} must be ${rule.expected}, not ${shown}`);
}

function invalid(message: string): StreamsRuntimeError {
  return new StreamsRuntimeError("INVALID_OPTION", message.endsWith("?") ? message : `${message}.`);
}
