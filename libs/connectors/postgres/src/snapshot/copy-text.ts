const ESCAPES: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" };

/** Parses one row in the text format of COPY TO, with its final line feed. */
export function parseCopyRow(message: Buffer): (string | null)[] {
  const line = message.toString("utf8", 0, message.length - 1);
  const fields: (string | null)[] = line.split("\t");
  if (!line.includes("\\")) return fields;
  for (let index = 0; index < fields.length; index++) {
    const field = fields[index]!;
    if (field === "\\N") fields[index] = null;
    else if (field.includes("\\")) fields[index] = field.replace(/\\(.)/gs, (_, next: string) => ESCAPES[next] ?? next);
  }
  return fields;
}
