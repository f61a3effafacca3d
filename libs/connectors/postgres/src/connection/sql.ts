import type { TableId } from "@moldau/connectors-change-capture";

export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Returns a literal, for statements that take no parameters. Every connection sets `standard_conforming_strings`. */
export function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

export function tableIdentifier({ namespace, name }: TableId): string {
  return `${identifier(namespace)}.${identifier(name)}`;
}
