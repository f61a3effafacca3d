// Gives the columns of a MySQL target the types of a MySQL source. With `column.propagate.source.type`, a field's schema has the
// name and the size of its type. Only known names and numbers enter a statement, so a record cannot supply SQL.
import type { Schema } from "@moldau/connect";
import type { Database } from "../../database/database";
import { sourceSizeOf, sourceTypeOf } from "../source-types";

const NUMBER = /^((?:tiny|small|medium|big)?int|decimal|float|double)( unsigned)?( zerofill)?$/;
const SIZED = /^((var)?(char|binary)|bit|time|datetime|timestamp)$/;
const PLAIN =
  /^((tiny|medium|long)?(text|blob)|date|year|json|geometry|(multi)?(point|linestring|polygon)|geom(etry)?collection)$/;
/** The length limits in utf8mb4, which holds the text of every character set. */
const CHARACTERS_MAX = { column: 16_383, key: 768 };

/**
 * Returns the source's type as SQL, or `generic`, the type that the field would get otherwise, if it cannot be used. Text
 * keeps the collation of `generic`, which distinguishes keys that differ only in case.
 */
export function mysqlSourceType(
  database: Database,
  schema: Schema | undefined,
  { generic, isKey }: { generic: string; isKey: boolean },
): string {
  const name = sourceTypeOf(schema);
  if (name === undefined) return generic;
  const { length, scale } = sourceSizeOf(schema!);
  const characterSet = / COLLATE \w+/.exec(generic)?.[0] ?? " CHARACTER SET utf8mb4";
  const [, number, ...attributes] = NUMBER.exec(name) ?? [];
  if (number !== undefined) {
    // The only width of an integer that matters is that of tinyint(1), which means a boolean.
    const hasSize = number.endsWith("int") ? number === "tinyint" && length === 1 : length > 0 && scale >= 0;
    const size = number.endsWith("int") ? "(1)" : `(${length},${scale})`;
    return number + (hasSize ? size : "") + attributes.join("");
  }
  if (name === "enum" || name === "set") {
    const members = (schema!.parameters!.allowed ?? "").split(/(?<!\\),/).map((each) => each.replaceAll("\\,", ","));
    return `${name}(${members.map((each) => database.literal(each, { kind: "string" })).join()})${characterSet}`;
  }
  const isText = /(char|text)$/.test(name);
  if (isText && length > CHARACTERS_MAX[isKey ? "key" : "column"]) return generic;
  if (SIZED.test(name)) return name + (length > 0 ? `(${length})` : "") + (isText ? characterSet : "");
  // The source indexes only a prefix of such a key.
  return PLAIN.test(name) && !(isKey && /(text|blob)$/.test(name)) ? name + (isText ? characterSet : "") : generic;
}
