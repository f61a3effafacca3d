// A tenant's limits as options, and as text.
import type { Command } from "commander";
import { table, wholeNumber } from "@moldau/admin-kit";
import type { TenantDescription, TenantLimitChanges } from "@moldau/extensions";
import { byteRate, rateLimitText } from "../byte-rates";

const UNLIMITED = "unlimited";

/** Infinity removes a limit. */
export interface LimitOptions {
  maxPartitions?: number;
  maxConnections?: number;
  produceRate?: number;
  consumeRate?: number;
}

const orUnlimited = (parse: (text: string) => number) => (text: string) =>
  text === UNLIMITED ? Infinity : parse(text);

export function addLimitOptions(command: Command): Command {
  const count = (flag: string, help: string) =>
    command.option(`${flag} <count>`, `${help}, or ${UNLIMITED}`, orUnlimited(wholeNumber(flag, 0)));
  const rate = (flag: string, help: string) =>
    command.option(`${flag} <bytes>`, `${help}, such as 20MB or 512KiB, or ${UNLIMITED}`, byteRate(flag));
  count("--max-partitions", "partitions of all its topics");
  count("--max-connections", "connections to all gateways");
  rate("--produce-rate", "bytes per second that it may produce");
  return rate("--consume-rate", "bytes per second that it may fetch");
}

export function limitChangesOf(options: LimitOptions): TenantLimitChanges {
  const { maxPartitions: partitions, maxConnections: connections, produceRate, consumeRate } = options;
  const given = Object.entries({ partitions, connections, produceRate, consumeRate });
  return Object.fromEntries(
    given.filter(([, limit]) => limit !== undefined).map(([name, limit]) => [name, limit === Infinity ? null : limit]),
  );
}

const HEADINGS = [
  "TENANT",
  "PREFIX",
  "TOPICS",
  "PARTITIONS",
  "USERS",
  "MAX CONNECTIONS",
  "PRODUCE RATE",
  "CONSUME RATE",
];

export function tenantRows(tenants: readonly TenantDescription[]): [headings: string[], rows: string[][]] {
  const rate = (limit: number | undefined) => (limit === undefined ? UNLIMITED : rateLimitText(limit));
  const rows = tenants.map(({ name, prefix, topics, partitions, users, limits, isDeleted }) => [
    isDeleted ? `${name} (deleted)` : name,
    prefix,
    String(topics),
    limits.partitions === undefined ? String(partitions) : `${partitions} of ${limits.partitions}`,
    String(users.length),
    String(limits.connections ?? UNLIMITED),
    rate(limits.produceRate),
    rate(limits.consumeRate),
  ]);
  return [HEADINGS, rows];
}

export async function tenantText(tenant: TenantDescription): Promise<string> {
  const summary = await table(...tenantRows([tenant]));
  if (tenant.users.length === 0) return summary;
  const users = tenant.users.map(({ principal, admin, isAssigned, isBlocked }) => [
    principal,
    isBlocked ? "blocked" : admin ? "administrator" : "user",
    isAssigned ? "assignment" : "name",
  ]);
  return `${summary}\n\n${await table(["PRINCIPAL", "ROLE", "MEMBER BY"], users)}`;
}
