// ksqlDB's error responses. A code is an HTTP status followed by two digits.
import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";
import { ValueError } from "@moldau/rows";
import { SchemaRegistryError } from "@moldau/serdes";
import { HttpError, NotLeader } from "@moldau/services-kit";
import { type ErrorPosition, SqlError } from "@moldau/sql";

/** A statement has failed. `entities` are the results of the statements before it. */
export class StatementError extends HttpError {
  constructor(
    { code, message, headers }: HttpError,
    readonly details: { statementText: string; entities: readonly object[]; position?: ErrorPosition | undefined },
  ) {
    super(code, message, headers);
  }
}

const denials: readonly number[] = [
  KafkaError.TOPIC_AUTHORIZATION_FAILED,
  KafkaError.GROUP_AUTHORIZATION_FAILED,
  KafkaError.CLUSTER_AUTHORIZATION_FAILED,
];

/** Undefined for an error that indicates a defect. */
export function httpErrorOf(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error;
  if (error instanceof NotLeader) return new HttpError(503, "The leader has changed; try again.");
  if (error instanceof SqlError || error instanceof ValueError) {
    const position = error instanceof SqlError ? error.position : undefined;
    return new StatementError(new HttpError(40001, error.message), { statementText: "", entities: [], position });
  }
  if (error instanceof KafkaClientError) {
    if (error.code === KafkaError.SASL_AUTHENTICATION_FAILED) return new HttpError(40101, error.message);
    if (denials.includes(error.code)) return new HttpError(40301, error.message);
    return new HttpError(error.retriable ? 503 : 40001, error.message);
  }
  if (!(error instanceof SchemaRegistryError)) return undefined;
  const { status = 0, message } = error;
  if (status === 401 || status === 403) return new HttpError(40301, message);
  return new HttpError(status >= 400 && status < 500 ? 40001 : 503, message);
}

export function statementErrorOf(error: unknown, statementText: string, entities: readonly object[]): unknown {
  const known = httpErrorOf(error);
  if (known === undefined) return error;
  const position = known instanceof StatementError ? known.details.position : undefined;
  return new StatementError(known, { statementText, entities, position });
}

export function errorBodyOf(error: HttpError): object {
  const common = { error_code: error.code === error.status ? 100 * error.code : error.code, message: error.message };
  return error instanceof StatementError
    ? { "@type": "statement_error", ...common, ...error.details }
    : { "@type": "generic_error", ...common };
}
