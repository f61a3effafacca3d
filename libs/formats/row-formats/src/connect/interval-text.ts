const ISO_INTERVAL = /^P(-?\d+)Y(-?\d+)M(-?\d+)DT(-?\d+)H(-?\d+)M(-?\d+(?:\.\d+)?)S$/;

/** The numbers from years to seconds in Debezium's text of an interval. Undefined for an infinite one. */
export function intervalPartsOf(text: string): string[] | undefined {
  return ISO_INTERVAL.exec(text)?.slice(1);
}

/** Converts Debezium's text to PostgreSQL's, such as `1 mon -2 days +03:00:00`. Source: EncodeInterval in PostgreSQL's datetime.c. */
export function postgresIntervalText(text: string): string {
  const parts = intervalPartsOf(text)?.map(Number);
  if (!parts) return text;
  const words: string[] = [];
  // A positive part has a sign if it follows a negative one.
  let plus = "";
  for (const [index, unit] of ["year", "mon", "day"].entries()) {
    const count = parts[index]!;
    if (count === 0) continue;
    words.push(`${count > 0 ? plus : ""}${count} ${unit}${count === 1 ? "" : "s"}`);
    plus = count < 0 ? "+" : "";
  }
  const time = parts.slice(3);
  if (words.length > 0 && time.every((part) => part === 0)) return words.join(" ");
  const clock = time.map((part) => String(Math.abs(part)).replace(/^\d(?!\d)/, "0$&")).join(":");
  return [...words, (time.some((part) => part < 0) ? "-" : plus) + clock].join(" ");
}
