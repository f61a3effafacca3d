// Classifies and describes the errors of a task. An error that one record has caused becomes a `BadRecord`, which
// `errors.tolerance` can skip. Outages are retried, and other errors fail the task.
import { KafkaError } from "@moldau/base";
import { isOutage } from "@moldau/extensions";
import { type IncomingRecord, KafkaClientError } from "@moldau/client";
import {
  type ConfigError,
  errorKindOf,
  formatJson,
  type Position,
  RetriableError,
  type SourceRecord,
  type Value,
} from "@moldau/connect";
import type { TaskError } from "../api";
import type { Failure } from "../messages";

/** Source: Stage.java. */
export type Stage =
  | "TASK_POLL"
  | "TRANSFORMATION"
  | "KEY_CONVERTER"
  | "VALUE_CONVERTER"
  | "HEADER_CONVERTER"
  | "KAFKA_PRODUCE"
  | "TASK_PUT";

/** A step between a connector and Kafka. */
export interface Step {
  readonly stage: Stage;
  readonly className: string;
  /** The subject of a sentence, such as "The transform mask". */
  readonly label: string;
}

export type RecordPlace = NonNullable<TaskError["record"]>;

/** A step has failed because of the record that it was given. Only this error is tolerated. */
export class BadRecord extends Error {
  override readonly name = "BadRecord";

  constructor(
    readonly step: Step,
    cause: unknown,
    readonly record?: RecordPlace,
  ) {
    super(`${step.label} rejected ${record ? nameOf(record) : "a record"}: ${sentence(messageOf(cause))}`, { cause });
  }

  at(record: RecordPlace): BadRecord {
    return new BadRecord(this.step, this.cause, record);
  }
}

/**
 * Classifies the error of a step, and wraps it in `BadRecord` if the record has caused it. An outage or a wrong setting is
 * never the record's fault.
 */
export function blame(step: Step, error: unknown): unknown {
  if (errorKindOf(error) === undefined && isOutage(error)) return new RetriableError(error.message, { cause: error });
  return (errorKindOf(error) ?? "data") === "data" ? new BadRecord(step, error) : error;
}

const EXCERPT_LENGTH = 200;

export function placeOfIncoming({ topic, partition, offset, value }: IncomingRecord): RecordPlace {
  return { topic, partition, offset, excerpt: excerptOf(value) };
}

export function placeOfSource(record: Pick<SourceRecord, "topic" | "value" | "sourceOffset">): RecordPlace {
  const sourceOffset = record.sourceOffset && formatJson(record.sourceOffset satisfies Position);
  return { topic: String(record.topic), sourceOffset, excerpt: excerptOf(record.value) };
}

function excerptOf(value: Value): string {
  if (ArrayBuffer.isView(value)) return Buffer.from(value.subarray(0, EXCERPT_LENGTH)).toString();
  return (typeof value === "string" ? value : jsonOf(value)).slice(0, EXCERPT_LENGTH);
}

/** Formats a plug-in's value as JSON, or returns a placeholder if that fails, as for a circular value. */
export function jsonOf(value: Value | undefined): string {
  try {
    return formatJson(value);
  } catch {
    return '"(cannot be printed)"';
  }
}

function nameOf({ topic, partition, offset, sourceOffset }: RecordPlace): string {
  if (offset !== undefined) return `the record at offset ${offset} of ${topic}-${partition}`;
  return `a record for ${topic}${sourceOffset ? ` with the source offset ${sourceOffset}` : ""}`;
}

export function messageOf(error: unknown): string {
  const { message, errors, code } = (error ?? {}) as Partial<AggregateError & NodeJS.ErrnoException>;
  if (typeof message !== "string") return String(error);
  // A connection to a name with several addresses fails with an AggregateError that has no message.
  return message || (errors?.length ? messageOf(errors[0]) : (code ?? String(error)));
}

export function sentence(text: string): string {
  return /[.?!]$/.test(text) ? text : `${text}.`;
}

const CAUSES_MAX = 5;

export function stackOf(error: unknown): string {
  const stacks: string[] = [];
  for (let each = error as Error | undefined; each?.stack && stacks.length < CAUSES_MAX; each = each.cause as Error) {
    stacks.push(each.stack);
  }
  return stacks.join("\nCaused by: ");
}

const CALLER_ERRORS: readonly number[] = [
  KafkaError.TOPIC_AUTHORIZATION_FAILED,
  KafkaError.GROUP_AUTHORIZATION_FAILED,
  KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  KafkaError.SASL_AUTHENTICATION_FAILED,
];

/**
 * Awaits an optional request, and returns undefined if authentication or authorization fails. A sink may have credentials only
 * for its consumer, and none for its admin client.
 */
export async function unlessForbidden<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (cause) {
    if (!(cause instanceof KafkaClientError)) throw cause;
    if (CALLER_ERRORS.includes(cause.code)) return undefined;
    throw cause.retriable ? new RetriableError(cause.message, { cause }) : cause;
  }
}

/**
 * Suggests skipping only for unreadable bytes. Any other failure can be fixed without a loss, by a setting or a change of the
 * target.
 */
function remedyOf({ step, record, cause }: BadRecord): string {
  const isRead = step.stage.endsWith("_CONVERTER") && record?.offset !== undefined;
  const namesConverter = /converter/i.test(messageOf(cause));
  return isRead && !namesConverter
    ? "Check that the converter matches the topic. If the record itself is damaged, errors.tolerance=all with errors.deadletterqueue.topic.name sets it aside."
    : "When the cause is fixed, the task continues with this record.";
}

/** Converts an error to the plain data that a task's thread reports to the main thread. */
export function failureOf(error: unknown): Failure {
  if (error instanceof BadRecord) {
    return { message: `${error.message} ${remedyOf(error)}`, stack: stackOf(error.cause), record: error.record };
  }
  const kafkaCode = error instanceof KafkaClientError ? error.code : undefined;
  const kind = CALLER_ERRORS.includes(kafkaCode ?? 0) ? "config" : errorKindOf(error);
  const key = kind === "config" ? (error as ConfigError).key : undefined;
  return { message: sentence(messageOf(error)), stack: stackOf(error), kind, key, kafkaCode };
}
