// Errors with PostgreSQL's SQLSTATE codes, by which drivers choose the class of an exception.
import { ValueError } from "@moldau/rows";
import type { HttpError } from "@moldau/services-kit";
import { SqlError } from "@moldau/sql";

/** The names are those of appendix A of PostgreSQL's manual. */
export const SqlState = {
  warning: "01000",
  protocol_violation: "08P01",
  feature_not_supported: "0A000",
  data_exception: "22000",
  numeric_value_out_of_range: "22003",
  division_by_zero: "22012",
  character_not_in_repertoire: "22021",
  invalid_parameter_value: "22023",
  invalid_text_representation: "22P02",
  invalid_binary_representation: "22P03",
  read_only_sql_transaction: "25006",
  no_active_sql_transaction: "25P01",
  in_failed_sql_transaction: "25P02",
  invalid_sql_statement_name: "26000",
  invalid_authorization_specification: "28000",
  invalid_password: "28P01",
  dependent_objects_still_exist: "2BP01",
  invalid_cursor_name: "34000",
  invalid_schema_name: "3F000",
  syntax_error_or_access_rule_violation: "42000",
  insufficient_privilege: "42501",
  syntax_error: "42601",
  undefined_column: "42703",
  undefined_object: "42704",
  undefined_function: "42883",
  undefined_table: "42P01",
  undefined_parameter: "42P02",
  duplicate_cursor: "42P03",
  duplicate_prepared_statement: "42P05",
  duplicate_table: "42P07",
  wrong_object_type: "42809",
  insufficient_resources: "53000",
  too_many_connections: "53300",
  program_limit_exceeded: "54000",
  object_not_in_prerequisite_state: "55000",
  query_canceled: "57014",
  admin_shutdown: "57P01",
  cannot_connect_now: "57P03",
  internal_error: "XX000",
} as const;

type Condition = keyof typeof SqlState;

export class PostgresError extends Error {
  override readonly name = "PostgresError";

  /** `position` counts characters from 1. `routine` is a function of PostgreSQL whose name a driver looks for. */
  constructor(
    readonly condition: Condition,
    message: string,
    readonly details: { readonly position?: number | undefined; readonly routine?: string } = {},
  ) {
    super(message);
  }
}

const BY_REASON: readonly (readonly [RegExp, Condition])[] = [
  [/^Syntax error|is a reserved word/, "syntax_error"],
  [/^Column .* cannot be resolved/, "undefined_column"],
  [/^Unknown function/, "undefined_function"],
  [/^Stream, table or topic .* does not exist/, "undefined_table"],
  [/^Table .* already exists/, "duplicate_table"],
  [/^Cannot drop .* because these queries use it/, "dependent_objects_still_exist"],
  [/division by zero/i, "division_by_zero"],
  [/overflows|out of range|does not fit/, "numeric_value_out_of_range"],
  [/^Invalid input syntax|is not an? (?:integer|number|boolean|date|time)/, "invalid_text_representation"],
];

const BY_STATUS: Readonly<Record<number, Condition>> = {
  400: "program_limit_exceeded",
  401: "invalid_password",
  403: "insufficient_privilege",
  429: "insufficient_resources",
  503: "cannot_connect_now",
};

/** Undefined for an error that indicates a defect. `httpErrorOf` knows the errors of the cluster and the registry. */
export function postgresErrorOf(
  error: unknown,
  httpErrorOf: (error: unknown) => HttpError | undefined,
): PostgresError | undefined {
  if (error instanceof PostgresError) return error;
  if (error instanceof SqlError) return statementErrorOf(error);
  if (error instanceof ValueError) return valueErrorOf(error.message);
  const known = httpErrorOf(error);
  return known && new PostgresError(BY_STATUS[known.status] ?? "object_not_in_prerequisite_state", known.message);
}

export function statementErrorOf({ reason }: Pick<SqlError, "reason">, position?: number): PostgresError {
  return new PostgresError(conditionOf(reason) ?? "syntax_error_or_access_rule_violation", reason, { position });
}

export function valueErrorOf(message: string): PostgresError {
  return new PostgresError(conditionOf(message) ?? "data_exception", message);
}

function conditionOf(reason: string): Condition | undefined {
  return BY_REASON.find(([pattern]) => pattern.test(reason))?.[1];
}
