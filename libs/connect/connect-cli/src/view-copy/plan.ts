// Builds the connector of `moldau view-copy`, a sink that keeps a PostgreSQL table equal to each of some views of Moldau's SQL
// server.
import { CliError, isCaptureName, parseConfigs, parseDatabaseUrl, type Session, usageError } from "@moldau/admin-kit";
import { VIEW_COPY_CLASS } from "@moldau/extensions";
import { note } from "../capture/waiting";
import type { Config } from "../copy/plan";
import { connectionKeysOf } from "../copy/target";
import { printable } from "../views";
import { listViews, serverKeys, type SqlServer, sqlServerOf, tableNameOf } from "./sql-server";

export interface Wishes {
  readonly view?: readonly string[];
  readonly schema?: string;
  readonly server?: string;
  readonly config?: readonly string[];
  readonly print?: boolean;
}

export function targetKeysOf({ terminal }: Session, url: string): Record<string, string> {
  const target = parseDatabaseUrl(url, "target", terminal.env);
  if (target.kind !== "postgresql") throw usageError("views can be copied only into PostgreSQL");
  return connectionKeysOf(target);
}

export function viewListOf(names: readonly string[]): string {
  const odd = names.find((name) => name.includes(","));
  if (odd !== undefined)
    throw usageError(
      `a copied view cannot have a comma in its name, as ${printable(odd)} has; pass each view in its own --view`,
    );
  return [...new Set(names.map(tableNameOf))].sort().join();
}

export async function planViewCopy(
  session: Session,
  { name, targetUrl }: Record<"name" | "targetUrl", string>,
  wishes: Wishes,
): Promise<Config> {
  if (!isCaptureName(name)) throw usageError("the name must have 1 to 50 letters, digits, hyphens and underscores");
  const target = targetKeysOf(session, targetUrl);
  const given = parseConfigs(wishes.config ?? []);
  const server = await sqlServerOf(session, wishes.server);
  return {
    name,
    "connector.class": VIEW_COPY_CLASS,
    ...target,
    views: viewListOf(await chosenViews(session, server, wishes)),
    schema: wishes.schema ?? "moldau_views",
    ...(await serverKeys(session, server, given)),
    // Readers wait for the end of the pause that follows an outage.
    "errors.retry.delay.max.ms": "5000",
    ...given,
  };
}

/**
 * Returns the views that the user has named, or else all that follow commits: those that advance by whole transactions of a
 * source database.
 */
async function chosenViews(session: Session, server: SqlServer, { view, print }: Wishes): Promise<readonly string[]> {
  // The same run of `moldau apply` may create the views.
  if (view && print) return view;
  const views = await listViews(session, server);
  const missing = view?.find((wanted) => !views.some(({ name }) => name === tableNameOf(wanted)));
  if (missing !== undefined) throw new CliError(`there is no view ${missing}; see moldau sql -e 'SHOW VIEWS'`);
  if (view) return view;
  const omitted = views.filter(({ followsCommits }) => !followsCommits).map(({ name }) => name);
  if (omitted.length > 0)
    await note(session, `warning: these views do not follow commits, and are left out: ${omitted.join(", ")}`);
  if (omitted.length === views.length)
    throw new CliError("no view follows the commits of a database; create one over captured tables with moldau sql");
  return views.filter(({ followsCommits }) => followsCommits).map(({ name }) => name);
}
