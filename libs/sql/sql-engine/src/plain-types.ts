// Release 0.5 read a captured uuid, json, citext, inet or timetz as text, and an interval as a number. A column's "meaning" is such a
// database type, and a "plain" type is one without it. A statement that is valid only with plain types gets them, with a warning.
// A persistent query stores its sources with the types that it has used, so every release plans it in the same way.
import type { DatabaseMeaning } from "@moldau/rows";
import { MeaningError, type Source, SqlError, withoutMeanings } from "@moldau/sql";
import type { Session } from "./session";

const PLAIN_READINGS = {
  citext: "citext columns as text, whose case counts",
  json: "JSON columns as text",
  uuid: "uuid columns as text",
  unordered: "such columns as text",
  storedInterval: "interval columns as microseconds",
} as const satisfies Partial<Record<DatabaseMeaning, string>>;

export const COLUMN_MEANINGS = Object.keys(PLAIN_READINGS) as readonly (keyof typeof PLAIN_READINGS)[];

/**
 * Returns the source without the meanings that the session's statement ignores. All meanings are removed from a table that
 * release 0.5 has declared.
 */
export function withPlainTypes(source: Source, { plainMeanings = [] }: Pick<Session, "plainMeanings">): Source {
  const isFormer = source.hasFormerMeanings && !source.view;
  const meanings = isFormer ? COLUMN_MEANINGS : plainMeanings;
  if (meanings.length === 0) return source;
  const columns = source.columns.map((column) => ({ ...column, type: withoutMeanings(column.type, meanings) }));
  return { ...source, columns };
}

/**
 * Calls `plan`. If it fails because of a meaning, it is called again with that meaning removed, and so on. `plan` must change
 * nothing, and must pass its sources through `withPlainTypes`. Rejects with the first error if no attempt succeeds.
 */
export async function withPlainFallback<T>(session: Session, plan: (session: Session) => T | Promise<T>): Promise<T> {
  try {
    return await plan(session);
  } catch (error) {
    if (!(error instanceof MeaningError)) throw error;
    const { plainMeanings = [] } = session;
    const meaning = COLUMN_MEANINGS.find((each) => each === error.meaning && !plainMeanings.includes(each));
    if (meaning === undefined) throw error;
    const result = await withPlainFallback({ ...session, plainMeanings: [...plainMeanings, meaning] }, plan).catch(
      (later: unknown) => {
        throw later instanceof SqlError ? error : later;
      },
    );
    session.warn?.(`${error.reason} This query reads ${PLAIN_READINGS[meaning]}.`);
    return result;
  }
}
