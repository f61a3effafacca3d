// One line of CSV for each record (RFC 4180). An empty field is a null.
import { type Field, type Row, type RowCodec, type RowFormat, ValueError } from "@moldau/rows";
import { mapFields } from "./binding";
import { textOf } from "./bytes";
import { parseExactScalar, parseScalar, printScalar } from "./scalars";

export function delimitedCodec(columns: readonly Field[], { delimiter = ",", rejectsMicros }: RowFormat): RowCodec {
  const parse = rejectsMicros ? parseExactScalar : parseScalar;
  return {
    read(payload): Row {
      const fields = split(textOf(payload).replace(/^\uFEFF|\r?\n$/g, ""), delimiter);
      if (fields.length !== columns.length) {
        throw new ValueError(`the record has ${fields.length} fields, but ${columns.length} columns are declared`);
      }
      return mapFields(columns, ({ type }, index) => {
        const text = type.kind === "STRING" ? fields[index]! : fields[index]!.trim();
        return text === "" ? null : parse(type, text);
      });
    },
    write: (row) =>
      columns
        .map(({ type }, index) =>
          row[index] === null ? "" : quoted(printScalar(type, row[index]!), delimiter, index === 0),
        )
        .join(delimiter),
  };
}

function split(line: string, delimiter: string): string[] {
  if (!line.includes('"')) return line.split(delimiter);
  const fields = [];
  for (let at = 0; at <= line.length; at += delimiter.length) {
    if (line[at] !== '"') {
      const end = line.indexOf(delimiter, at);
      const fieldEnd = end < 0 ? line.length : end;
      fields.push(line.slice(at, fieldEnd));
      at = fieldEnd;
      continue;
    }
    let end = line.indexOf('"', at + 1);
    while (end >= 0 && line[end + 1] === '"') end = line.indexOf('"', end + 2);
    if (end < 0) throw new ValueError("a quoted field has no closing quote");
    fields.push(line.slice(at + 1, end).replaceAll('""', '"'));
    at = end + 1;
    if (at < line.length && !line.startsWith(delimiter, at)) throw new ValueError("text follows a closing quote");
  }
  return fields;
}

/** Quotes where Apache Commons CSV 1.4 does, so that keys have the bytes, and thus the partitions, that ksqlDB gives them. */
function quoted(text: string, delimiter: string, isFirst: boolean): string {
  const beginsLineOddly = isFirst && !/^[\dA-Za-z]/.test(text);
  // The characters up to "#" include white space and the comment marker.
  const hasUnsafeEnd = text !== "" && (text[0]! <= "#" || text.at(-1)! <= " ");
  const needsQuotes = beginsLineOddly || hasUnsafeEnd || /["\r\n]/.test(text) || text.includes(delimiter);
  return needsQuotes ? `"${text.replaceAll('"', '""')}"` : text;
}
