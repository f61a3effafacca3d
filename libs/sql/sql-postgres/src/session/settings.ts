// The run-time parameters of a session. One that cannot take effect is rejected, and not silently ignored.
import { abbreviate } from "@moldau/sql";
import { PostgresError } from "../errors";

/** Clients choose their catalog queries by the version. */
export const SERVER_VERSION = "15.0";

interface Definition {
  readonly preset: string;
  /** The server sends a ParameterStatus message for each change. */
  readonly isReported?: true;
  /** The values that SET accepts, beside the preset. */
  readonly accepts?: RegExp;
  /** Whether an accepted value replaces the preset. Otherwise it is another spelling, or has the same effect. */
  readonly takesEffect?: true;
}

const UNIT_MS: Readonly<Record<string, number>> = { "": 1, ms: 1, s: 1000, min: 60_000, h: 3_600_000 };
const DURATION = /^(\d{1,9}) ?(|ms|s|min|h)$/;
const READ_COMMITTED = { preset: "read committed", accepts: /^read uncommitted$/i };
const READ_ONLY = { preset: "off", accepts: /^(?:on|true|false)$/i, takesEffect: true } as const;

const DEFINITIONS: Readonly<Record<string, Definition>> = {
  server_version: { preset: SERVER_VERSION, isReported: true },
  server_version_num: { preset: "150000" },
  server_encoding: { preset: "UTF8", isReported: true },
  // With SQL_ASCII, PostgreSQL converts nothing either.
  client_encoding: { preset: "UTF8", isReported: true, accepts: /^'?(?:utf-?8|unicode|sql_ascii)'?$/i },
  DateStyle: { preset: "ISO, MDY", isReported: true, accepts: /^iso(?:, ?(?:mdy|ymd))?$/i },
  IntervalStyle: { preset: "postgres", isReported: true },
  TimeZone: { preset: "UTC", isReported: true, accepts: /^(?:(?:etc\/)?(?:utc|gmt)|z|[+-]?00?(?::00)?)$/i },
  integer_datetimes: { preset: "on", isReported: true },
  standard_conforming_strings: { preset: "on", isReported: true },
  is_superuser: { preset: "off", isReported: true },
  application_name: { preset: "", isReported: true, accepts: /^.{0,200}$/, takesEffect: true },
  search_path: { preset: '"$user", public', accepts: /^.{0,1000}$/, takesEffect: true },
  extra_float_digits: { preset: "1", accepts: /^[23]$/ },
  bytea_output: { preset: "hex" },
  client_min_messages: { preset: "notice", accepts: /^(?:warning|log|debug\d?)$/i },
  jit: { preset: "off" },
  max_identifier_length: { preset: "63" },
  max_index_keys: { preset: "32" },
  statement_timeout: { preset: "0", accepts: DURATION, takesEffect: true },
  transaction_isolation: READ_COMMITTED,
  default_transaction_isolation: READ_COMMITTED,
  transaction_read_only: READ_ONLY,
  default_transaction_read_only: READ_ONLY,
};

const NAMES = new Map(Object.keys(DEFINITIONS).map((name) => [name.toLowerCase(), name]));

/** Some drivers set a savepoint for each statement, and release none. The oldest ones are then forgotten. */
const SAVEPOINTS_MAX = 100;

interface Savepoint {
  readonly name: string;
  readonly values: ReadonlyMap<string, string>;
  /** The values that COMMIT would keep. */
  readonly committed: ReadonlyMap<string, string>;
}

export class Settings {
  private values = new Map<string, string>();
  /** The values at the start of the connection, to which RESET returns. */
  private initial = new Map<string, string>();
  /** What ROLLBACK and COMMIT restore. They differ by the values of SET LOCAL. */
  private saved: Record<"rollback" | "commit", Map<string, string>> | undefined;
  private savepoints: Savepoint[] = [];
  private readonly reported = new Map<string, string>();

  /** The name as PostgreSQL spells it. @throws PostgresError */
  nameOf(written: string): string {
    const name = NAMES.get(written.toLowerCase());
    if (name !== undefined) return name;
    throw new PostgresError("undefined_object", `This server has no configuration parameter "${abbreviate(written)}".`);
  }

  /** @throws PostgresError */
  get(written: string): string {
    const name = this.nameOf(written);
    if (name === "transaction_read_only") return this.values.get(name) ?? this.get("default_transaction_read_only");
    return this.values.get(name) ?? DEFINITIONS[name]!.preset;
  }

  all(): [name: string, value: string][] {
    return Object.keys(DEFINITIONS).map((name) => [name, this.get(name)]);
  }

  /** Without a value, it resets the parameter. @throws PostgresError */
  set(written: string, given: string | undefined, isLocal = false): void {
    const name = this.nameOf(written);
    const { preset, accepts, takesEffect } = DEFINITIONS[name]!;
    const value = given ?? this.initial.get(name) ?? preset;
    if (value.toLowerCase() !== preset.toLowerCase() && !accepts?.test(value)) {
      const problem = takesEffect
        ? "is not a valid value of"
        : `is not supported; this server has only "${preset}" for`;
      throw new PostgresError("invalid_parameter_value", `"${abbreviate(value)}" ${problem} ${name}.`);
    }
    const endsWithTransaction = isLocal || name === "transaction_read_only";
    if (!takesEffect || (endsWithTransaction && !this.saved)) return;
    this.values.set(name, value);
    if (!endsWithTransaction) this.saved?.commit.set(name, value);
  }

  /** 0 for none. */
  get statementTimeoutMs(): number {
    const [, count, unit] = DURATION.exec(this.get("statement_timeout"))!;
    return Number(count) * UNIT_MS[unit!]!;
  }

  /** The schemas in which a name is looked up first, and of which the first gets new views. */
  get searchPath(): string[] {
    const names = this.get("search_path")
      .split(",")
      .map((each) => each.trim().replace(/^"(.*)"$/, "$1"));
    return names.filter((name) => !["", "$user", "pg_catalog", "pg_temp"].includes(name));
  }

  get isReadOnly(): boolean {
    return /^(?:on|true)$/i.test(this.get("transaction_read_only"));
  }

  keepAsInitial(): void {
    this.initial = new Map(this.values);
  }

  resetAll(): void {
    for (const name of NAMES.values()) this.set(name, undefined);
  }

  begin(): void {
    this.saved ??= { rollback: new Map(this.values), commit: new Map(this.values) };
  }

  end(outcome: "rollback" | "commit"): void {
    this.values = this.saved?.[outcome] ?? this.values;
    this.saved = undefined;
    this.savepoints = [];
  }

  savepoint(name: string): void {
    this.savepoints.push({ name, values: new Map(this.values), committed: new Map(this.saved?.commit) });
    if (this.savepoints.length > SAVEPOINTS_MAX) this.savepoints.shift();
  }

  /** Removes the latest savepoint with that name, and all later ones. */
  release(name: string): void {
    const index = this.savepoints.findLastIndex((savepoint) => savepoint.name === name);
    if (index >= 0) this.savepoints.length = index;
  }

  /** Restores the values of the latest savepoint with that name, and removes all later ones. */
  rollBackTo(name: string): void {
    const index = this.savepoints.findLastIndex((savepoint) => savepoint.name === name);
    const savepoint = this.savepoints[index];
    if (!savepoint || !this.saved) return;
    this.savepoints.length = index + 1;
    this.values = new Map(savepoint.values);
    this.saved.commit = new Map(savepoint.committed);
  }

  /** The reported parameters whose values the client does not have yet. */
  takeChanges(): [name: string, value: string][] {
    const changes = this.all().filter(
      ([name, value]) => DEFINITIONS[name]!.isReported && this.reported.get(name) !== value,
    );
    for (const [name, value] of changes) this.reported.set(name, value);
    return changes;
  }
}
