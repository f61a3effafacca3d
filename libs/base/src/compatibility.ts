// Releases 0.3 and 0.4 conflict in four defaults, so that no single behavior suits the programs of both. This table never grows: a
// later change of behavior gets an option of its own, and keeps the default.

type Variables = Readonly<Record<string, string | undefined>>;

const VARIABLE = "MOLDAU_COMPATIBILITY";

/** The upgrade guide prints this table. `former` is the behavior of release 0.3, and `readers` are the processes that decide. */
export const CONFLICTING_DEFAULTS = {
  nullInPullQueries: {
    subject: "NULL in a pull query or in `INSERT … VALUES`",
    current: "A comparison or `||` with NULL is NULL, and so is an aggregate of too few values.",
    former:
      "A comparison with NULL is false, and `||` ignores NULL. `SUM`, `AVG` and deviations are 0, and `CORRELATION` is NaN.",
    readers: "SQL servers",
  },
  pushQueryStart: {
    subject: "A push query on a table, without `auto.offset.reset`",
    current: "It starts with the table's rows.",
    former: "It returns only later changes.",
    readers: "SQL servers",
  },
  futureTimestamps: {
    subject: "A timestamp far in the future, without `futureMsMax`",
    current: "It closes no window.",
    former: "It advances stream time, and closes windows.",
    readers: "Streams applications, SQL servers",
  },
  failedWorkloadStatus: {
    subject: "`moldau cluster health` and `moldau doctor` with a failed connector or other workload",
    current: "They exit with status 1.",
    former: "The failure does not change the exit status.",
    readers: "The `moldau` command",
  },
} as const;

/** Why the value of `MOLDAU_COMPATIBILITY` is invalid; undefined if it is valid, empty or not set. */
export function compatibilityProblem(env: Variables): string | undefined {
  const value = env[VARIABLE]?.trim();
  if (!value || value === "0.3") return undefined;
  return `${VARIABLE} is ${JSON.stringify(value)}, but its only value is 0.3; unset it for the defaults of 0.4 and later`;
}

/**
 * Whether the environment selects the behavior of release 0.3 for a row of the table.
 * @throws RangeError if the variable is invalid
 */
export function usesFormerDefault(row: keyof typeof CONFLICTING_DEFAULTS, env: Variables): boolean {
  const problem = compatibilityProblem(env);
  if (problem) throw new RangeError(problem);
  return row in CONFLICTING_DEFAULTS && Boolean(env[VARIABLE]?.trim());
}
