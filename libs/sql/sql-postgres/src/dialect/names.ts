// PostgreSQL folds names without quotes to lower case, and the SQL engine folds them to upper case. Exchanging the two
// cases on the way in and out gives every name its meaning in PostgreSQL.

/** Exchanges upper and lower case, so applying it twice restores the name. A name with both cases stays as it is. */
export function swapCase(name: string): string {
  return /[A-Z]/.test(name) && /[a-z]/.test(name)
    ? name
    : name.replace(/[A-Z]+|[a-z]+/g, (letters) => (letters < "a" ? letters.toLowerCase() : letters.toUpperCase()));
}

/** The name by which clients know a stored relation or column: ORDERS becomes orders, unless that name `isTaken` by another. */
export function publicName(name: string, isTaken: (name: string) => boolean): string {
  const lower = swapCase(name);
  return /[a-z]/.test(name) || isTaken(lower) ? name : lower;
}

/** The catalog's name of the view `rep` is REP, so that of the view `"REP"` needs a suffix. A topic can have it too. */
const UPPER_CASE_SUFFIX = "-upper";

/** The catalog's name for a view or its schema, given its name in a translated query. */
export function storedViewName(name: string): string {
  return /[a-z]/.test(name) && !/[A-Z]/.test(name) ? swapCase(name) + UPPER_CASE_SUFFIX : name;
}

/** The name by which clients know a view or a schema that was created with a name in upper case. Undefined for other names. */
export function upperCaseViewName(stored: string): string | undefined {
  const name = stored.slice(0, -UPPER_CASE_SUFFIX.length);
  return storedViewName(swapCase(name)) === stored ? name : undefined;
}

/** The keywords that `quote_ident` quotes, as far as they are likely names. */
const KEYWORDS: ReadonlySet<string> = new Set(
  `all and any array as asc at between bigint bit boolean both by case cast char character check collate column constraint
  create cross current_date current_time current_user dec decimal default desc describe distinct do drop else emit end except
  exists extract false fetch float for foreign from full grant group having in inner insert int integer intersect interval
  into is join leading left like limit natural not null numeric offset on only or order out outer position precision primary
  real references right row select smallint some stream table then time timestamp to trailing true union unique user using
  values varchar when where window with within`.split(/\s+/),
);

export function quoteIdentifier(name: string): string {
  return /^[a-z_][a-z\d_]*$/.test(name) && !KEYWORDS.has(name) ? name : `"${name.replaceAll('"', '""')}"`;
}

/** PostgreSQL's `parse_ident`. */
export function parseIdentifier(text: string): string[] {
  return (text.match(/"(?:[^"]|"")*"|[^.\s"]+/g) ?? []).map((part) =>
    part.startsWith('"') ? part.slice(1, -1).replaceAll('""', '"') : part.toLowerCase(),
  );
}
