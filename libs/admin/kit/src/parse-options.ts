// Parsers for option values; each throws a usage error that states the expected form.
import type { Header } from "@moldau/client";
import { usageError } from "./errors";

/** A parser for commander: a whole number of at least `min`. */
export function wholeNumber(name: string, min: number): (text: string) => number {
  return (text) => {
    if (!/^-?\d{1,15}$/.test(text) || Number(text) < min) {
      throw usageError(`${name} ${text} is not a whole number${min === 0 ? "" : ` of at least ${min}`}`);
    }
    return Number(text);
  };
}

/** Collects the values of a repeatable option. */
export function collect(text: string, before: readonly string[] | undefined): string[] {
  return [...(before ?? []), text];
}

/** `host:port`, several separated by commas; the default port is 9092. */
export function parseBootstrap(text: string): string[] {
  const addresses = text
    .split(",")
    .map((address) => address.trim())
    .filter((address) => address !== "");
  if (addresses.length === 0) throw usageError("--bootstrap has no address; expected host:port,…");
  return addresses.map((address) => {
    const match = /^(\[[^\]]+\]|[^:[\]]+)(?::(\d{1,5}))?$/.exec(address);
    const port = Number(match?.[2] ?? 9092);
    if (!match || port < 1 || port > 65535) throw usageError(`--bootstrap ${address} is not host:port`);
    return `${match[1]}:${port}`;
  });
}

/** `key=value` pairs; values may contain `=`. */
export function parseConfigs(texts: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const at = text.indexOf("=");
      if (at < 1) throw usageError(`--config ${text} is not key=value`);
      return [text.slice(0, at).trim(), text.slice(at + 1).trim()];
    }),
  );
}

/** `name=value`; without `=` the header is null, as in kcat. */
export function parseHeader(text: string): Header {
  const at = text.indexOf("=");
  if (at === 0) throw usageError(`-H ${text} has no name; expected name=value`);
  return at < 0 ? { name: text, value: null } : { name: text.slice(0, at), value: Buffer.from(text.slice(at + 1)) };
}

/** `0,2` and repeated options as distinct partitions, in the given order. */
export function parsePartitions(texts: readonly string[]): number[] {
  const parse = wholeNumber("-p", 0);
  return [...new Set(texts.flatMap((text) => text.split(",")).map((text) => parse(text.trim())))];
}

/** `1,2,3`: broker ids, without duplicates. */
export function parseBrokers(text: string): number[] {
  const parse = wholeNumber("--brokers", 0);
  return [...new Set(text.split(",").map((id) => parse(id.trim())))];
}

/** `1,2;2,3`: the replicas of partition 0, of partition 1, … */
export function parseAssignments(text: string): number[][] {
  const parse = wholeNumber("--assign", 0);
  return text.split(";").map((replicas) => replicas.split(",").map((id) => parse(id.trim())));
}
