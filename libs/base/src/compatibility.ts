// Releases 0.4 to 0.6 each changed defaults, so that no single behavior suits the programs of all releases. This table gets no row
// for a later release: a change of behavior gets an option of its own, and keeps the default.

type Variables = Readonly<Record<string, string | undefined>>;

const VARIABLE = "MOLDAU_COMPATIBILITY";

/** The releases that the variable can list. */
export const COMPATIBILITY_RELEASES = ["0.3", "0.4", "0.5"] as const;

/** The upgrade guide prints this table. `former` is the behavior up to and including `release`, and `readers` are the processes that decide. */
export const CONFLICTING_DEFAULTS = {
  nullInPullQueries: {
    release: "0.3",
    subject: "NULL in a pull query or in `INSERT … VALUES`",
    current: "A comparison or `||` with NULL is NULL, and so is an aggregate of too few values.",
    former:
      "A comparison with NULL is false, and `||` ignores NULL. `SUM`, `AVG` and deviations are 0, and `CORRELATION` is NaN.",
    readers: "SQL servers",
  },
  pushQueryStart: {
    release: "0.3",
    subject: "A push query on a table, without `auto.offset.reset`",
    current: "It starts with the table's rows.",
    former: "It returns only later changes.",
    readers: "SQL servers",
  },
  futureTimestamps: {
    release: "0.3",
    subject: "A timestamp far in the future, without `futureMsMax`",
    current: "It closes no window.",
    former: "It advances stream time, and closes windows.",
    readers: "Streams applications, SQL servers",
  },
  failedWorkloadStatus: {
    release: "0.3",
    subject: "`moldau cluster health` and `moldau doctor` with a failed connector or other workload",
    current: "They exit with status 1.",
    former: "The failure does not change the exit status.",
    readers: "The `moldau` command",
  },
  incidentStatus: {
    release: "0.4",
    subject: "`moldau cluster health` and `moldau doctor` with an open incident",
    current: "They exit with status 1.",
    former: "The incident is a warning.",
    readers: "The `moldau` command",
  },
  queryTimes: {
    release: "0.4",
    subject:
      "`moldau query` on times with nanoseconds and an offset, without seconds, with a zone name, or with an offset such as `+01` or `+0100`",
    current: "The column is a timestamp, so text functions fail and a cast to `DATE` gives the day in UTC.",
    former: "The column is text.",
    readers: "The `moldau` command",
  },
  inferredTimes: {
    release: "0.4",
    subject: "SQL on ISO 8601 strings of an undeclared topic",
    current: "They are compared and sorted as times.",
    former: "They are compared and sorted as text.",
    readers: "SQL servers, and `moldau sql` without a server",
  },
  columnFit: {
    release: "0.4",
    subject: "A JDBC sink with a value that its column would change, such as a timestamp for a `date`",
    current: "The sink widens the column with `auto.evolve`, and otherwise rejects the record.",
    former: "The database converts the value, and the sink logs a warning. The column keeps its type.",
    readers: "Connect workers",
  },
  columnEncodings: {
    release: "0.4",
    subject:
      "A JDBC sink with Avro's own logical types, with dates and times inside a JSON column, or with Base64 in change events without schemas",
    current:
      "Dates, times and UUIDs get their types, or ISO 8601 in JSON. A new column for Base64 that may be a decimal is rejected.",
    former: "They are stored as the numbers and texts of the record.",
    readers: "Connect workers",
  },
  fileTypes: {
    release: "0.4",
    subject: "A new folder of Avro or Parquet files, without `logical.types`",
    current: "Captured dates, times and decimals get the format's types.",
    former: "They stay encoded as in the topic, with a warning.",
    readers: "Connect workers",
  },
  copies: {
    release: "0.5",
    subject: "A new `moldau connect copy` into a database",
    current:
      "Its source is a capture, with compacted topics, tombstones and generated columns. From PostgreSQL to PostgreSQL, columns keep their types. A rejected row stops only its table.",
    former:
      "Its topics expire, and have truncate events but neither tombstones nor PostgreSQL's generated columns. Columns get the types of their events. A rejected row fails the sink.",
    readers: "The `moldau` command",
  },
  capturedTypes: {
    release: "0.5",
    subject: "SQL on a captured `citext`, `json`, `uuid` or `interval`",
    current:
      "Values are compared as in PostgreSQL, and literals get its spelling. `EXTRACT` rejects an interval without a cast.",
    former: "They are plain text, and an interval is a number.",
    readers: "SQL servers",
  },
  standardTexts: {
    release: "0.5",
    subject: "A `timestamptz` or an array as text in a pull query or a new view, and `AT TIME ZONE` in a new view",
    current: "They have PostgreSQL's meaning, such as `2026-01-01 04:00:00+00` and `{a,b}`.",
    former: "The text has no offset, an array is `[a, b]`, and time zones are those of Java.",
    readers: "SQL servers",
  },
  laterStatements: {
    release: "0.5",
    subject: "A SQL statement that a server of 0.5 could not read, before `moldau cluster finalize`",
    current: "It is stored with a warning, and prevents a rollback of the SQL servers to 0.5.",
    former: "It is rejected. With Apache Kafka, that lasts while the variable is set.",
    readers: "SQL servers",
  },
} as const;

export type ConflictingDefault = keyof typeof CONFLICTING_DEFAULTS;

function releasesIn(env: Variables): string[] {
  const value = env[VARIABLE]?.trim();
  return value ? value.split(",").map((release) => release.trim()) : [];
}

/** Why the value of `MOLDAU_COMPATIBILITY` is invalid; undefined if it is valid, empty or not set. */
export function compatibilityProblem(env: Variables): string | undefined {
  if (releasesIn(env).every((given) => COMPATIBILITY_RELEASES.some((release) => release === given))) return undefined;
  return `${VARIABLE} is ${JSON.stringify(env[VARIABLE]!.trim())}, but must be one of ${COMPATIBILITY_RELEASES.join(", ")}, or a list such as 0.3,0.4; unset it for the current defaults`;
}

/**
 * Whether the environment selects the former behavior for a row of the table. Each release in the variable selects only its own rows,
 * because `0.3` meant that in release 0.5. `own` is the release of a stored workload, which takes precedence, and selects all that
 * has changed since.
 * @throws RangeError if the variable is invalid
 */
export function usesFormerDefault(row: ConflictingDefault, env: Variables, own?: string): boolean {
  const problem = compatibilityProblem(env);
  if (problem) throw new RangeError(problem);
  const { release } = CONFLICTING_DEFAULTS[row];
  if (own === undefined) return releasesIn(env).includes(release);
  const selected = COMPATIBILITY_RELEASES.findIndex((each) => each === own.trim());
  return selected >= 0 && selected <= COMPATIBILITY_RELEASES.indexOf(release);
}

/** The assignment that restores the former behavior and keeps the rows that are already selected, for the message of an error. */
export function formerDefaultSetting(row: ConflictingDefault, env: Variables): string {
  return `${VARIABLE}=${[...new Set([...releasesIn(env), CONFLICTING_DEFAULTS[row].release])].join()}`;
}
