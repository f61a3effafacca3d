// A tenant's limits as options, and as text.
import { type Command, Option } from "commander";
import { table, wholeNumber } from "@moldau/admin-kit";
import {
  offerStatesOf,
  TENANT_LIMITS,
  type TenantDescription,
  type TenantLimit,
  type TenantLimitChanges,
} from "@moldau/extensions";
import { TENANT_LIMIT_OPTIONS } from "@moldau/tenants";
import { byteRate, rateLimitText, sizeLimitText } from "../byte-rates";
import { bytes } from "../terminal/progress";
import { OFFER_HEADINGS, offerRow } from "./offer-table";

const UNLIMITED = "unlimited";

interface LimitKind {
  readonly argument: string;
  readonly example?: string;
  /** Returns a parser for commander. Infinity removes the limit. */
  parser(flag: string): (text: string) => number;
  text(value: number): string;
}

function wholeNumbers(least: number): LimitKind {
  const parser = (flag: string) => (text: string) => (text === UNLIMITED ? Infinity : wholeNumber(flag, least)(text));
  return { argument: "count", parser, text: String };
}

const COUNT = wholeNumbers(0);
const BYTE_RATE: LimitKind = { argument: "bytes", example: "20MB or 512KiB", parser: byteRate, text: rateLimitText };

const LIMITS: Readonly<Record<TenantLimit, LimitKind & { help: string }>> = {
  partitions: { ...COUNT, help: "partitions of all its topics" },
  connections: { ...COUNT, help: "connections to all gateways" },
  storedBytes: {
    ...BYTE_RATE,
    example: "500GB",
    text: sizeLimitText,
    help: "bytes of all replicas on the brokers' disks",
  },
  groups: { ...COUNT, help: "groups of all types" },
  transactionalIds: { ...COUNT, help: "transactional ids that have not expired" },
  users: { ...COUNT, help: "users, beyond which its administrators cannot create any" },
  acls: { ...COUNT, help: "ACLs, beyond which its administrators cannot create any" },
  produceRate: { ...BYTE_RATE, help: "bytes per second that it may produce" },
  consumeRate: { ...BYTE_RATE, help: "bytes per second that it may fetch" },
  requestPercentage: {
    ...wholeNumbers(1),
    argument: "percent",
    text: (value) => `${value} %`,
    help: "processing time at all gateways, in percent of one thread",
  },
  mutationRate: {
    ...wholeNumbers(1),
    text: (value) => `${value}/s`,
    help: "partitions per second that it may create and delete",
  },
};

/** Commander's values: each limit under the name of its option. */
export type LimitOptions = Record<string, unknown>;

function optionOf(limit: TenantLimit): Option {
  const { argument, example, help } = LIMITS[limit];
  const flag = TENANT_LIMIT_OPTIONS[limit];
  const description = `${help}, ${example ? `such as ${example}, ` : ""}or ${UNLIMITED}`;
  return new Option(`${flag} <${argument}>`, description).argParser(LIMITS[limit].parser(flag));
}

export function addLimitOptions(command: Command): Command {
  for (const limit of TENANT_LIMITS) command.addOption(optionOf(limit));
  return command;
}

export function limitChangesOf(options: LimitOptions): TenantLimitChanges {
  const given = TENANT_LIMITS.map(
    (limit) => [limit, options[optionOf(limit).attributeName()] as number | undefined] as const,
  );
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
  const limits = await table(["LIMIT", "USED", "MAXIMUM"], limitRows(tenant));
  const users = tenant.users.map(({ principal, admin, isAssigned, isBlocked }) => [
    principal,
    isBlocked ? "blocked" : roleOf(admin),
    isAssigned ? "assignment" : "name",
  ]);
  const offers = offerStatesOf([tenant]).map(offerRow);
  return [
    summary,
    ...(users.length > 0 ? [await table(["PRINCIPAL", "ROLE", "MEMBER BY"], users)] : []),
    limits,
    ...(offers.length > 0 ? [await table(OFFER_HEADINGS, offers)] : []),
  ].join("\n\n");
}

function roleOf(isAdmin: boolean): string {
  return isAdmin ? "administrator" : "user";
}

function limitRows({ limits, usage = {} }: TenantDescription): string[][] {
  return TENANT_LIMITS.map((limit) => {
    const [used, max] = [(usage as TenantDescription["limits"])[limit], limits[limit]];
    const usedText = limit === "storedBytes" ? bytes : String;
    return [
      TENANT_LIMIT_OPTIONS[limit],
      used === undefined ? "-" : usedText(used),
      max === undefined ? UNLIMITED : LIMITS[limit].text(max),
    ];
  });
}
