import { quotaMistake } from "@moldau/base";
import type { QuotaEntity } from "@moldau/client";
import type { Command } from "commander";
import { examples, type Session, table, usageError } from "@moldau/admin-kit";

interface QuotaOptions {
  user?: string;
  clientId?: string;
  ip?: string;
}

/** The name for the default entity, which Kafka names by null. */
const DEFAULT = "default";

/** Kafka's quotas with their units. Source: QuotaConfig. */
const keys: ReadonlyMap<string, string> = new Map([
  ["producer_byte_rate", "bytes/s written to each broker"],
  ["consumer_byte_rate", "bytes/s read from each broker"],
  ["request_percentage", "percent of one core's time at each broker"],
  ["controller_mutation_rate", "partitions/s created or deleted"],
  ["connection_creation_rate", "connections/s from an IP address to each broker"],
]);

export function quotaCommands(parent: Command, session: Session): void {
  parent
    .command("list")
    .description("list all quotas")
    .addHelpText("after", examples([["moldau quota list --output json", "for scripts"]]))
    .action(async () => {
      const all = await session.withAdmin((admin) => admin.describeClientQuotas({}));
      const data = all.flatMap(({ entity, quotas }) =>
        Object.entries(quotas).map(([quota, value]) => ({ entity, quota, value })),
      );
      await session.print({
        data,
        text: () =>
          data.length === 0
            ? "there are no quotas"
            : table(
                ["FOR", "QUOTA", "VALUE"],
                data.map(({ entity, quota, value }) => [nameOf(entity), quota, value]),
              ),
      });
    });
  withChangeOptions(
    parent.command("set"),
    "<quota=value...>",
    "set quotas for a client; its other quotas are unchanged",
  )
    .addHelpText(
      "after",
      examples([
        ["moldau quota set --client-id batch producer_byte_rate=10000000", "10 MB/s to each broker"],
        [
          "moldau quota set --client-id default consumer_byte_rate=50000000",
          "the default for client ids without their own quota",
        ],
        ["moldau quota set --ip 10.0.0.7 connection_creation_rate=20", "new connections per second"],
      ]),
    )
    .action((texts: string[], options: QuotaOptions & { dryRun?: boolean }) =>
      change(session, options, valuesOf(texts)),
    );
  withChangeOptions(parent.command("unset"), "<quota...>", "remove quotas")
    .addHelpText(
      "after",
      examples([["moldau quota unset --client-id batch producer_byte_rate", "the default applies again"]]),
    )
    .action((names: string[], options: QuotaOptions & { dryRun?: boolean }) => {
      for (const name of names) checkKey(name);
      return change(session, options, Object.fromEntries(names.map((name) => [name, null])));
    });
}

const withChangeOptions = (command: Command, what: string, description: string): Command =>
  command
    .description(description)
    .argument(what, [...keys.keys()].join(", "))
    .option("--user <name>", `quota of this user; ${DEFAULT} for users without one`)
    .option(
      "--client-id <id>",
      `quota of this client id, or with --user of this user and client id; ${DEFAULT} for client ids without one`,
    )
    .option("--ip <address>", `quota of this address; ${DEFAULT} for addresses without one`)
    .option("--dry-run", "validate only, change nothing");

async function change(
  session: Session,
  { dryRun = false, ...who }: QuotaOptions & { dryRun?: boolean },
  changes: Readonly<Record<string, number | null>>,
): Promise<void> {
  const entity = entityOf(who);
  // A quota that applies to no client can still be removed.
  const mistake = Object.values(changes).some((value) => value !== null) && quotaMistake(entity);
  if (mistake) throw usageError(mistake);
  await session.withAdmin((admin) => admin.alterClientQuotas(entity, changes, { validateOnly: dryRun }));
  const changeTexts = Object.entries(changes).map(([key, value]) =>
    value === null ? `${key} unset` : `${key}=${value}`,
  );
  await session.print({
    data: { entity, changes, dryRun },
    text: () => `${dryRun ? "would be set" : "set"} for ${nameOf(entity)}: ${changeTexts.join(", ")}`,
  });
}

function entityOf({ user, clientId, ip }: QuotaOptions): QuotaEntity {
  if (user === undefined && clientId === undefined && ip === undefined) {
    throw usageError("name a client with --user, --client-id, both, or --ip");
  }
  if (ip !== undefined && (user !== undefined || clientId !== undefined)) {
    throw usageError("--ip cannot be combined with --user or --client-id");
  }
  const named = (name: string): string | null => (name === DEFAULT ? null : name);
  return {
    ...(user === undefined ? {} : { user: named(user) }),
    ...(clientId === undefined ? {} : { clientId: named(clientId) }),
    ...(ip === undefined ? {} : { ip: named(ip) }),
  };
}

function valuesOf(texts: readonly string[]): Record<string, number> {
  return Object.fromEntries(
    texts.map((text) => {
      const [name = "", value = ""] = text.split("=", 2);
      checkKey(name);
      if (!/^\d+(\.\d+)?$/.test(value)) throw usageError(`${text} is not quota=number (${keys.get(name)})`);
      return [name, Number(value)];
    }),
  );
}

function checkKey(name: string): void {
  if (!keys.has(name)) throw usageError(`${name} is not a quota; choose from ${[...keys.keys()].join(", ")}`);
}

function nameOf({ user, clientId, ip }: QuotaEntity): string {
  const part = (what: string, name: string | null | undefined): string[] =>
    name === undefined ? [] : [`${what} ${name ?? DEFAULT}`];
  return [...part("user", user), ...part("client-id", clientId), ...part("ip", ip)].join(", ");
}
