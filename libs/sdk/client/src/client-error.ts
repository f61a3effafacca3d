import { isRetriable, KafkaError, kafkaErrorName, type KafkaErrorCode } from "@moldau/base";
import type { KafkaClientErrorShape } from "./api";

/** An error from the cluster, or a failure to reach it. The message says what was requested; `code` is Kafka's error code. */
export class KafkaClientError extends Error implements KafkaClientErrorShape {
  override readonly name = "KafkaClientError";
  readonly code: KafkaErrorCode;
  /** Whether a retry may succeed. The client has already retried until its timeout. */
  readonly retriable: boolean;
  /** The broker's own text, null if there is none. */
  readonly detail: string | null;
  readonly remedy?: NonNullable<KafkaClientErrorShape["remedy"]>;

  constructor(
    message: string,
    code: number,
    options?: ErrorOptions & { detail?: string | null; remedy?: KafkaClientErrorShape["remedy"] },
  ) {
    super(message, options);
    this.detail = options?.detail || null;
    if (options?.remedy !== undefined) this.remedy = options.remedy;
    this.code = code as KafkaErrorCode;
    this.retriable = isRetriable(code);
  }
}

/** The error for a code from a broker; `detail` is the broker's own text, if any. */
export function refused(what: string, code: number, detail?: string | null): KafkaClientError {
  const name = kafkaErrorName(code);
  return new KafkaClientError(`${what}: ${detail ? `${detail} (${name})` : meaning(name)}`, code, { detail });
}

/** Throws if a broker responded with an error. */
export function check(what: string, code: number, detail?: string | null): void {
  if (code !== 0) throw refused(what, code, detail);
}

/** Kafka's error name in words, followed by the name: `unknown topic or partition (UNKNOWN_TOPIC_OR_PARTITION)`. */
function meaning(name: string): string {
  return `${name.toLowerCase().replaceAll("_", " ")} (${name})`;
}

export function isClientError(error: unknown, ...codes: readonly number[]): error is KafkaClientError {
  return error instanceof KafkaClientError && (codes.length === 0 || codes.includes(error.code));
}

export function closedError(): KafkaClientError {
  // Not retriable.
  return new KafkaClientError("the client is closed", KafkaError.INVALID_REQUEST);
}
