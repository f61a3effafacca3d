/**
 * Validates and converts the options of producers, consumers and the admin client. Each option has a `Rule`. The names that
 * Kafka's properties and other Node clients use are accepted as aliases, and unknown options are rejected.
 */
import { fieldsOf, KafkaError, namesOf, type OptionNames } from "@moldau/base";
import type { ClientOptions, ConsumerOptions, ProducerOptions } from "./api";
import { checkOptions } from "./check-options";
import { KafkaClientError } from "./client-error";
import { checkProtocol } from "./parse-address";
import { readSasl, readTls } from "./security/read-options";

/** Converts an option's value to its type; returns undefined if the value is invalid. */
type Reading = (given: unknown) => unknown;
export interface Rule {
  readonly read: Reading;
  readonly expected: string;
  /** Whether error messages must omit the value. */
  readonly isSecret?: boolean;
}

const text: Rule = { read: (given) => (typeof given === "string" ? given : undefined), expected: "text" };
export const callback: Rule = {
  read: (given) => (typeof given === "function" ? given : undefined),
  expected: "a function",
};
export const flag: Rule = {
  read: (given) => {
    if (given === true || given === "true") return true;
    if (given === false || given === "false") return false;
    return undefined;
  },
  expected: "true or false",
};

function number(min: number, unit: string): Rule {
  return {
    read: (given) => {
      const value = typeof given === "string" && /^\d+$/.test(given.trim()) ? Number(given) : given;
      return typeof value === "number" && value >= min ? value : undefined;
    },
    expected: `a number of ${unit}, at least ${min}`,
  };
}

/** The rule for limits and delays, where zero means "as small as possible", and a negative number can only mean the same. */
function limit(unit: string, smallest = 0): Rule {
  const { read } = number(-Infinity, unit);
  return {
    read: (given) => {
      const value = read(given) as number | undefined;
      return value === undefined ? undefined : Math.max(smallest, value);
    },
    expected: `a number of ${unit}`,
  };
}

/** One of these words, in any spelling of Kafka's: READ_COMMITTED, read-committed. */
export function word(...words: string[]): Rule {
  return {
    read: (given) =>
      typeof given === "string" ? words.find((each) => each === given.toLowerCase().replaceAll("-", "_")) : undefined,
    expected: words.map((each) => `"${each}"`).join(", "),
  };
}

const acks: Rule = {
  read: (given) =>
    new Map<unknown, number>([
      ["all", -1],
      ["-1", -1],
      ["0", 0],
      ["1", 1],
    ]).get(String(given).toLowerCase()),
  expected: "-1 (or all), 0, 1",
};

const addresses: Rule = {
  read: (given) => {
    const list: unknown = typeof given === "string" ? given.split(",").filter((each) => each.trim() !== "") : given;
    return Array.isArray(list) && list.every((each) => typeof each === "string") ? list : undefined;
  },
  expected: "a list of host:port",
};

function isAssignor(given: unknown): boolean {
  const { name, assign } = (given ?? {}) as { name?: unknown; assign?: unknown };
  return typeof name === "string" && name !== "" && typeof assign === "function";
}

const clientRules = {
  bootstrap: addresses,
  clientId: text,
  timeoutMs: number(1, "milliseconds"),
  tls: {
    read: readTls,
    expected: "true, false or { ca, cert, key, … }, with PEM text or paths of files",
    isSecret: true,
  },
  sasl: {
    read: readSasl,
    expected:
      "{ mechanism, username, password } with PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512, or { mechanism, token } with OAUTHBEARER and a function",
    isSecret: true,
  },
  traceparent: {
    ...callback,
    read: (given) => (typeof given === "function" ? withoutThrowing(given as () => unknown) : undefined),
  },
  onEvent: callback,
} satisfies Record<keyof ClientOptions, Rule>;

const producerRules = {
  acks,
  compression: word("none", "gzip", "snappy", "lz4", "zstd"),
  idempotent: flag,
  allowAutoTopicCreation: flag,
  lingerMs: limit("milliseconds"),
  batchBytesMax: limit("bytes"),
  bufferBytesMax: limit("bytes"),
} satisfies Record<Exclude<keyof ProducerOptions, keyof ClientOptions>, Rule>;

const transactionRules = { transactionalId: text, transactionTimeoutMs: number(1, "milliseconds") };

const consumerRules = {
  groupId: text,
  groupProtocol: word("classic", "consumer"),
  groupInstanceId: text,
  assignor: {
    read: (given) => (given === "range" || given === "cooperative-sticky" || isAssignor(given) ? given : undefined),
    expected: '"range", "cooperative-sticky", or an object with name and assign',
  },
  rack: text,
  serverAssignor: text,
  offsetReset: word("earliest", "latest", "none"),
  isolation: word("read_uncommitted", "read_committed"),
  sessionTimeoutMs: number(1, "milliseconds"),
  heartbeatIntervalMs: limit("milliseconds"),
  maxWaitMs: limit("milliseconds"),
  fetchBytesMax: limit("bytes", 1),
  isInspection: flag,
  decompressedBytesMax: number(1, "bytes"),
  onAssigned: callback,
  onRevoked: callback,
  onLost: callback,
  onOutOfRange: callback,
  onTruncated: callback,
} satisfies Record<Exclude<keyof ConsumerOptions, keyof ClientOptions>, Rule>;

const rules: Readonly<Record<string, Rule>> = {
  ...clientRules,
  ...producerRules,
  ...transactionRules,
  ...consumerRules,
  onReadable: callback,
};

export const PRODUCER_OPTIONS = Object.keys(producerRules);
export const TRANSACTION_OPTIONS = Object.keys(transactionRules);
export const CONSUMER_OPTIONS = Object.keys(consumerRules);

/** What other clients, and Kafka's own configuration, call an option. */
const aliases: Readonly<Record<string, string>> = {
  brokers: "bootstrap",
  bootstrapServers: "bootstrap",
  "bootstrap.servers": "bootstrap",
  ssl: "tls",
  "client.id": "clientId",
  "client.rack": "rack",
  "group.id": "groupId",
  "transactional.id": "transactionalId",
  "auto.offset.reset": "offsetReset",
  "isolation.level": "isolation",
  "compression.type": "compression",
  "enable.idempotence": "idempotent",
  "group.instance.id": "groupInstanceId",
  "group.protocol": "groupProtocol",
  "group.remote.assignor": "serverAssignor",
  "partition.assignment.strategy": "assignor",
  "metadata.broker.list": "bootstrap",
  "request.required.acks": "acks",
  "compression.codec": "compression",
  "linger.ms": "lingerMs",
  "batch.size": "batchBytesMax",
  "buffer.memory": "bufferBytesMax",
  "delivery.timeout.ms": "timeoutMs",
  "default.api.timeout.ms": "timeoutMs",
  "transaction.timeout.ms": "transactionTimeoutMs",
  "session.timeout.ms": "sessionTimeoutMs",
  "heartbeat.interval.ms": "heartbeatIntervalMs",
  "fetch.max.wait.ms": "maxWaitMs",
  "fetch.wait.max.ms": "maxWaitMs",
  "fetch.max.bytes": "fetchBytesMax",
  bootstrapBrokers: "bootstrap",
  rackId: "rack",
  sessionTimeout: "sessionTimeoutMs",
  heartbeatInterval: "heartbeatIntervalMs",
  transactionTimeout: "transactionTimeoutMs",
  maxWaitTimeInMs: "maxWaitMs",
  maxBytes: "fetchBytesMax",
};

/** Flags of kafkajs, and what they mean if they are true and if they are false. */
const flagAliases: Readonly<Record<string, readonly [name: string, ifTrue: string, ifFalse: string]>> = {
  fromBeginning: ["offsetReset", "earliest", "latest"],
  readUncommitted: ["isolation", "read_uncommitted", "read_committed"],
};

const COMMITS = "each and for await commit the records that were handled, and poll commits nothing";

/** What to do instead of the options of other clients. */
const remedies: Readonly<Record<string, string>> = {
  isolationLevel: "use isolation",
  autoOffsetReset: "use offsetReset",
  transactionalId: "use createTransactionalProducer",
  createPartitioner: "set the partition of a record instead",
  partitioner: "set the partition of a record instead",
  serializers: "use typedProducer",
  deserializers: "use typed",
  autoCommit: COMMITS,
  enableAutoCommit: COMMITS,
};

const knownNames = [...[rules, aliases, flagAliases].flatMap((table) => Object.keys(table)), "security.protocol"];

/**
 * Reads the options of a client, which may come from plain JavaScript or from a configuration file. Kafka's own spellings and
 * numeric strings are converted. An invalid value is rejected when the client is created, not after its first records. Options
 * with the value undefined count as absent; getters, methods and inherited fields count like own properties.
 *
 * `own.names` are the options of `call` besides those of all clients. Unless `own.accepted` lists fewer, those of producers and
 * consumers are accepted too, so that a program can keep one object for all of its clients.
 * @throws KafkaClientError
 */
export function readOptions<O extends object>(call: string, options: O, own: OptionNames = { names: [] }): O {
  checkNames(call, options, own);
  const read: Record<string, unknown> = {};
  for (const [name, given] of Object.entries(fieldsOf(options, knownNames))) {
    if (given !== undefined) read[name] = readOption(name, given);
  }
  for (const [other, name] of Object.entries(aliases)) {
    if (read[other] !== undefined && read[name] === undefined) read[name] = readOption(name, read[other]);
  }
  for (const [other, [name, ifTrue, ifFalse]] of Object.entries(flagAliases)) {
    if (read[other] !== undefined) read[name] ??= readOption(other, read[other], flag) ? ifTrue : ifFalse;
  }
  const protocol = read["security.protocol"];
  if (protocol !== undefined) checkProtocol("security.protocol", String(protocol), read);
  if (read.bootstrap === undefined) {
    const what = 'bootstrap: no address of the cluster; give at least one, e.g. bootstrap: ["127.0.0.1:9092"]';
    throw new KafkaClientError(what, KafkaError.INVALID_REQUEST);
  }
  return read as O;
}

function checkNames(call: string, options: object, own: OptionNames): void {
  const names = [...own.names, ...Object.keys(clientRules)];
  const allowed = [...names, ...(own.accepted ?? Object.keys(rules))];
  const spellings = [...Object.entries(aliases), ...Object.entries(flagAliases)]
    .filter(([, meaning]) => allowed.includes(typeof meaning === "string" ? meaning : meaning[0]))
    .map(([other]) => other);
  const security = namesOf(options)
    .filter((name) => /^(ssl|sasl)\./.test(name))
    .map((name) => [name, "optionsFromProperties converts it to tls and sasl"] as const);
  checkOptions(call, options, {
    names,
    accepted: [...allowed, ...spellings, "security.protocol"],
    remedies: { ...remedies, ...Object.fromEntries(security), ...own.remedies },
  });
}

/** The options that all clients have, without those of a worker or another user of a client. */
export function clientOptionsOf(read: ClientOptions): ClientOptions {
  return Object.fromEntries(Object.entries(read).filter(([name]) => name in clientRules)) as ClientOptions;
}

export function readOption(
  name: string,
  given: unknown,
  rule = Object.hasOwn(rules, name) ? rules[name] : undefined,
): unknown {
  if (rule === undefined) return given;
  const value = rule.read(given);
  if (value !== undefined) return value;
  let shown = "this";
  if (!rule.isSecret) shown = typeof given === "object" ? "an object" : JSON.stringify(String(given).slice(0, 80));
  throw new KafkaClientError(`${name}: expected ${rule.expected}, not ${shown}`, KafkaError.INVALID_REQUEST);
}

/** Wraps the `traceparent` function, so that its errors cause one warning and never keep a record from being sent. */
function withoutThrowing(traceparent: () => unknown): () => string | undefined {
  let isWarned = false;
  return () => {
    try {
      const context = traceparent();
      return typeof context === "string" ? context : undefined;
    } catch (error) {
      if (!isWarned)
        process.emitWarning(`the option traceparent threw ${String(error)}; requests are sent without a trace context`);
      isWarned = true;
      return undefined;
    }
  };
}
