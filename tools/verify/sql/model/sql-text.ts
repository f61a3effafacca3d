// A piece of SQL with one text for Moldau and one for DuckDB.

/**
 * Where ksqlDB departs from standard SQL, and the words by which a report names that. A result may follow a departure only
 * if the query has reported it.
 */
export const DEPARTURES = {
  comparisonWithNull: /a comparison with NULL is false/,
  concatenationWithNull: /\|\| is CONCAT/,
  wrapping: /wraps around|wrapped around/,
  aggregateOfNothing: /(AVG|SUM) is 0 instead of NULL/,
  variance: /STDDEV_SAMP returns the variance/,
  nullKey: /a GROUP BY expression is NULL|its key is NULL/,
  emptyGroup: /a group stays in the result/,
} as const;
export type Departure = keyof typeof DEPARTURES;

/** The standard dialect is the default, and has no departures. */
export type Dialect = "standard" | "ksql";

export type Form = "finite" | "push" | "persistent";
/** One of Moldau's forms, or DuckDB with the departures that it imitates. */
export type Target = Form | readonly Departure[];
export type Sql = (target: Target) => string;
type Part = Sql | string | number;

const render = (part: Part, target: Target): string => (typeof part === "function" ? part(target) : String(part));

export function sql(texts: TemplateStringsArray, ...parts: Part[]): Sql {
  return (target) => texts.reduce((all, text, index) => all + render(parts[index - 1]!, target) + text);
}

export function list(parts: readonly Part[]): Sql {
  return (target) => parts.map((part) => render(part, target)).join(", ");
}

/** The same meaning in two spellings. */
export function spelled({ moldau, duckdb }: { moldau: Part; duckdb: Part }): Sql {
  return (target) => render(typeof target === "string" ? moldau : duckdb, target);
}

/** `imitation` is how DuckDB computes ksqlDB's result for `standard`. */
export function departing(departure: Departure, { standard, imitation }: { standard: Part; imitation: Part }): Sql {
  return (target) => render(typeof target !== "string" && target.includes(departure) ? imitation : standard, target);
}

export function byForm({ finite, otherwise }: { finite: Part; otherwise: Part }): Sql {
  return (target) => render(target === "finite" ? finite : otherwise, target);
}

export const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;
