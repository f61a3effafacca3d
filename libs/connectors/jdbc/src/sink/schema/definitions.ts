// Identifies the definition of a source table (its column types and its key), as an event's schema shows it for the time of the
// event.
import { createHash } from "node:crypto";
import { cachedBySchema, type Schema } from "@moldau/connect";
import type { Change } from "../changes";

export function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

/** Returns a digest of the parts of a schema that decide a column's type. The default and optionality are not among them. */
export const signatureOf: (schema: Schema) => string = cachedBySchema((schema: Schema): string => {
  const parameters = Object.entries(schema.parameters ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
  return digestOf(JSON.stringify([schema.type, schema.name, parameters, partsOf(schema)]));
});

/** A column of the key can need another type than other columns with its schema. */
export function columnSignatureOf(schema: Schema, { isKey }: { isKey: boolean }): string {
  return `${signatureOf(schema)}${isKey ? " key" : ""}`;
}

export function isOfKey(columnSignature: string): boolean {
  return columnSignature.endsWith(" key");
}

function partsOf(schema: Schema): unknown {
  if (schema.type === "array") return signatureOf(schema.items);
  return schema.type === "struct" && schema.fields.map(({ name, schema }) => [name, signatureOf(schema)]);
}

/** Returns a text that is equal for all events of one version of a table, or undefined if the change shows no definition. */
export function definitionOf({ kind, event, valueSchema, keys }: Change): string | undefined {
  if (kind !== "write" || event === undefined || valueSchema === undefined) return undefined;
  return `${signatureOf(valueSchema)} ${keyNamesOf(keys)}`;
}

export function hasKey(definition: string, keys: Change["keys"]): boolean {
  return definition.slice(definition.indexOf(" ") + 1) === keyNamesOf(keys);
}

export function keyNamesOf(keys: Change["keys"]): string {
  return keys.map(({ name }) => name).join();
}

/** Splits the changes before each write whose definition differs from that of the previous write to its table. */
export function byDefinition(changes: readonly Change[]): Change[][] {
  const parts: Change[][] = [[]];
  const latest = new Map<string, Change>();
  for (const change of changes) {
    if (change.kind === "write") {
      const previous = latest.get(change.table) ?? change;
      if (previous.valueSchema !== change.valueSchema && definitionOf(previous) !== definitionOf(change)) {
        parts.push([]);
        latest.clear();
      }
      latest.set(change.table, change);
    }
    parts.at(-1)!.push(change);
  }
  return parts;
}
