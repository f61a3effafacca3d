// Names and values enter SQL only through these functions, or as parameters of `Connection.query`.
import type { TableId } from "@moldau/connectors-change-capture";

export function quoteName(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}

export function quoteTable({ namespace, name }: TableId): string {
  return `${quoteName(namespace)}.${quoteName(name)}`;
}

export function quoteBytes(bytes: Buffer): string {
  return `x'${bytes.toString("hex")}'`;
}

export function quoteText(text: string): string {
  return `_utf8mb4 ${quoteBytes(Buffer.from(text))}`;
}
