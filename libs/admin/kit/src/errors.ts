import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { KafkaClientErrorShape } from "@moldau/client";
import type { SchemaRegistryError } from "@moldau/serdes";

export { hasCode } from "@moldau/base";

/** An expected failure, printed as one line with the cause and a fix. `exitCode` 2 is wrong usage. */
export class CliError extends Error {
  override readonly name = "CliError";
  constructor(
    message: string,
    readonly exitCode: 1 | 2 = 1,
    /** The cause alone, for callers that add their own context. */
    readonly reason?: string,
  ) {
    super(message);
  }
}

export function usageError(message: string): CliError {
  return new CliError(message, 2);
}

/** Recognizes the error by its name, because a package that is loaded late has its own copy of the class. */
export function isCliError(error: unknown): error is CliError {
  return error instanceof Error && error.name === "CliError";
}

export function isKafkaClientError(error: unknown): error is KafkaClientErrorShape {
  return error instanceof Error && error.name === "KafkaClientError" && "code" in error;
}

export function isRegistryError(error: unknown): error is SchemaRegistryError {
  return error instanceof Error && error.name === "SchemaRegistryError";
}

/** The error for a cluster that cannot be reached. */
export function unreachable(addresses: readonly string[], why: string): CliError {
  return new CliError(
    `cannot reach ${addresses.join(", ")} (${why}): ` +
      "is the cluster running? Start one with moldau up, or name it with --bootstrap",
    1,
    why,
  );
}

const fixes: ReadonlyMap<number, string> = new Map([
  [KafkaError.TOPIC_ALREADY_EXISTS, "change it with moldau topic alter, or pass --if-not-exists"],
  [KafkaError.INVALID_REPLICATION_FACTOR, "moldau cluster info lists the brokers"],
  [KafkaError.NON_EMPTY_GROUP, "stop its members first; see moldau group describe"],
  [KafkaError.MESSAGE_TOO_LARGE, "raise the topic's max.message.bytes with moldau topic alter --config"],
  [KafkaError.NOT_ENOUGH_REPLICAS, "too few replicas are in sync; see moldau cluster health"],
  [
    KafkaError.TOPIC_AUTHORIZATION_FAILED,
    "this user lacks a permission; an administrator can check with moldau acl list --topic NAME",
  ],
  [
    KafkaError.GROUP_AUTHORIZATION_FAILED,
    "this user lacks a permission; an administrator can check with moldau acl list --group NAME",
  ],
  [
    KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    "this user lacks a permission; an administrator can check with moldau acl list --transactional-id ID",
  ],
  [
    KafkaError.CLUSTER_AUTHORIZATION_FAILED,
    "this user lacks a permission; an administrator can check with moldau acl list --cluster",
  ],
  [KafkaError.UNSUPPORTED_VERSION, "the cluster's version does not support this operation"],
]);

/**
 * Rewrites a message of the client for the command line. The client names its own options in backticks, each followed by
 * Kafka's key in parentheses. Users of the command line can set only those keys, so only they remain.
 */
export function inProperties(message: string): string {
  const text = message
    .replace(/omit `\w+` \(([^)]*)\)/, "set $1")
    .replace(/`[\w.]+`(?: and `[\w.]+`)? \(([^)]*)\)/g, "$1");
  return text === message ? message : `${text}, in the --command-config file or in a profile`;
}

const fileFixes = new Map([
  ["ENOENT", "check the path, or create the file"],
  ["EACCES", "check the permissions of the file and its folder"],
]);

/** One line for any error, with a fix where one is known. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // The remedies of a transactional producer are for programs; the command has already applied them.
  if (isKafkaClientError(error) && error.remedy === "abort" && error.cause instanceof Error) {
    return describeError(error.cause);
  }
  const message = inProperties(error.message.replace(/\s*\n\s*/g, " ").trim());
  // These are the four bytes "HTTP", read as the size of a response.
  if (message.includes("1213486160")) {
    return `${message.split(": ")[0]}: an HTTP server responded; --bootstrap needs the Kafka port, not the admin port`;
  }
  if (isRegistryError(error) && error.status === 0 && error.retriable) {
    return `${message}; start one with moldau registry, or name it with --registry`;
  }
  if (isRegistryError(error) && error.status === 401) {
    return `${message}; put credentials and schema.registry.url in the --command-config file or in a profile`;
  }
  const { syscall, code = "" } = error as NodeJS.ErrnoException;
  if (syscall === "open" && fileFixes.has(code)) return `${message}; ${fileFixes.get(code)}`;
  if (!isKafkaClientError(error)) return message || error.name;
  const text = message.length > 0 ? message : kafkaErrorName(error.code);
  // Moldau's own message already explains what to do about an old cluster.
  const isExplained = error.code === KafkaError.UNSUPPORTED_VERSION && error.detail !== null;
  const fix = isExplained ? undefined : fixes.get(error.code);
  return fix ? `${text.replace(/[.;]$/, "")}; ${fix}` : text;
}
