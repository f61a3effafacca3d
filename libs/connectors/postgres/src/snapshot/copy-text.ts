const ESCAPES: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" };

/** Parses one row in the text format of COPY TO, with its final line feed. */
export function parseCopyRow(message: Buffer): (string | null)[] {
  const line = message.toString("utf8", 0, message.length - 1);
  const fields: (string | null)[] = [];
  // Unlike `split`, this stays out of V8's runtime.
  let start = 0;
  for (let tab = line.indexOf("\t"); tab >= 0; tab = line.indexOf("\t", start)) {
    fields.push(line.slice(start, tab));
    start = tab + 1;
  }
  fields.push(line.slice(start));
  if (!line.includes("\\")) return fields;
  for (let index = 0; index < fields.length; index++) {
    const field = fields[index]!;
    if (field === "\\N") fields[index] = null;
    else if (field.includes("\\")) fields[index] = field.replace(/\\(.)/gs, (_, next: string) => ESCAPES[next] ?? next);
  }
  return fields;
}
