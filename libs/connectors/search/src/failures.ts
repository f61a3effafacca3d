// What a failure of a request or of a document means. Only a known fault of a document can make it a dead letter.

export interface Failure {
  readonly status: number;
  /** The name of the exception. It is empty if the response has none. */
  readonly type: string;
  readonly reason: string;
  /** In a conflict, the version that the document has. */
  readonly version?: number | undefined;
}

/**
 * - retry: the cluster is unavailable, overloaded or full.
 * - document: the document is at fault.
 * - conflict: the document has another version.
 * - setup: the connector, its privileges or the index are set up wrongly.
 */
export type Verdict = "retry" | "document" | "conflict" | "setup";

const REASON_LENGTH_MAX = 400;
/** These errors have a status below 500, but they end without a change to the connector. */
const TRANSIENT_TYPES = ["cluster_block_exception", "index_closed_exception", "index_create_block_exception"];
const SHARD_LIMIT = /this action would add \[\d+\] (total )?shards/;
const DOCUMENT_TYPES = [
  "mapper_parsing_exception",
  "mapper_exception",
  "document_parsing_exception",
  "strict_dynamic_mapping_exception",
  "illegal_argument_exception",
  "invalid_index_name_exception",
  "action_request_validation_exception",
  "x_content_parse_exception",
  "json_parse_exception",
  "parse_exception",
];
/** An illegal_argument_exception that every document of the index would get. */
const SETUP_REASONS =
  /no write index is defined|only write ops with an op_type of create|pipeline with id .* does not exist/;

interface ErrorBody {
  readonly type?: unknown;
  readonly reason?: unknown;
  readonly caused_by?: ErrorBody;
}

export function failureOf(status: number, error: unknown): Failure {
  const {
    type = "",
    reason = "",
    caused_by: cause,
  } = (typeof error === "object" ? (error ?? {}) : { reason: error }) as ErrorBody;
  const reasons = [reason, cause?.reason].filter(Boolean).join(": ");
  // The reason begins with the ID, which may contain anything.
  const version = /^.*current version \[(\d{1,15})\]/s.exec(String(reason).slice(0, 1000))?.[1];
  return {
    status,
    version: version === undefined ? undefined : Number(version),
    type: String(type),
    reason: reasons.replace(/\s+/g, " ").slice(0, REASON_LENGTH_MAX),
  };
}

export function verdictOf({ status, type, reason }: Failure): Verdict {
  if (status === 408 || status === 429 || status >= 500 || TRANSIENT_TYPES.includes(type)) return "retry";
  if (type === "version_conflict_engine_exception") return "conflict";
  // The reason of a parser's exception quotes the document, so it must not be searched.
  if (type.endsWith("validation_exception") || type === "illegal_argument_exception") {
    if (SHARD_LIMIT.test(reason)) return "retry";
    if (SETUP_REASONS.test(reason)) return "setup";
  }
  return status === 413 || (status === 400 && DOCUMENT_TYPES.includes(type)) ? "document" : "setup";
}

export function describe({ status, type, reason }: Failure): string {
  return (
    [`status ${status}`, type && `(${type})`].filter(Boolean).join(" ") + (reason && `: ${reason.replace(/\.$/, "")}`)
  );
}
