// `moldau explain` prints entries of the catalog of problems, which has the cause and the remedy of everything that health
// checks and alerts report.
import { CliError, examples, fields, type Session, tableText } from "@moldau/admin-kit";
import { nearestName } from "@moldau/base";
import type { CatalogEntry } from "@moldau/problems";
import type { Command } from "commander";

const SUGGESTIONS_MAX = 5;

export function explain(program: Command, session: Session): void {
  program
    .command("explain [id]")
    .description(
      "show the cause and the remedy of a problem, an alert or a health check; without an id, list all problems",
    )
    .option("--json", "the same as --output json")
    .addHelpText(
      "after",
      examples([
        ["moldau explain partitions-offline", "a problem that cluster health has named"],
        ["moldau explain stale-rows:public.orders", "an incident, by its key"],
        ["moldau explain MoldauDiskFull", "the problems that raise an alert"],
        ["moldau explain --json", "all problems, for scripts"],
      ]),
    )
    .action(async (id: string | undefined, { json }: { json?: boolean }) => {
      if (json) program.setOptionValue("output", "json");
      const all = (await import("@moldau/problems")).catalog();
      if (id === undefined) return session.print({ data: all, text: () => listText(all) });
      const found = select(all, id);
      await session.print({ data: found, text: () => found.map(entryText).join("\n\n") });
    });
}

/** Tells the user of a terminal where the problems that a command has printed are explained. */
export async function pointToExplain(
  session: Session,
  problems: readonly { id?: string | undefined }[],
): Promise<void> {
  const ids = new Set(problems.flatMap(({ id }) => id ?? []));
  if (ids.size > 0) await session.note(`For causes and remedies, run moldau explain with: ${[...ids].join(", ")}`);
}

/**
 * Finds the catalog's entries by their id or another name. An incident's key is accepted too: its subject, after the colon,
 * is ignored.
 */
function select(all: readonly CatalogEntry[], given: string): CatalogEntry[] {
  const wanted = given.split(":")[0]!.toLowerCase();
  for (const namesOf of [({ id }: CatalogEntry) => [id], otherNamesOf]) {
    const found = all.filter((entry) => namesOf(entry).some((name) => name.toLowerCase() === wanted));
    if (found.length > 0) return found;
  }
  const names = [...new Set(all.flatMap((entry) => [entry.id, ...otherNamesOf(entry)]))];
  const byLowerCase = new Map(names.map((name) => [name.toLowerCase(), name]));
  const nearest = byLowerCase.get(nearestName(wanted, byLowerCase.keys()) ?? "");
  const containing = wanted.length < 3 ? [] : names.filter((name) => name.toLowerCase().includes(wanted));
  const similar = [...new Set([...(nearest ? [nearest] : []), ...containing])].slice(0, SUGGESTIONS_MAX);
  const advice = similar.length > 0 ? `did you mean ${similar.join(", ")}?` : "moldau explain lists all of them";
  throw new CliError(`there is no problem ${JSON.stringify(given)}; ${advice}`);
}

function otherNamesOf({ alerts, checks }: CatalogEntry): string[] {
  return [...alerts, ...checks];
}

function listText(all: readonly CatalogEntry[]): string {
  const rows = all.map(({ id, source, level, cause }) => [
    id,
    source,
    level,
    cause.split(/(?<=\.) /)[0]!.replaceAll("`", ""),
  ]);
  return tableText(["ID", "SOURCE", "LEVEL", "CAUSE"], rows);
}

function entryText({ id, source, level, mildIf, checks, cause, remedy, alerts, page }: CatalogEntry): string {
  const lines: [string, string][] = [
    ["Problem", id],
    ["Source", checks.length > 0 ? `${source} (${checks.join(", ")})` : source],
    ["Level", mildIf === null ? level : `${level}; a warning if ${mildIf}`],
    ["Cause", cause],
    ["Remedy", remedy],
    ["Alerts", alerts.join(", ")],
    ["Manual", page ?? ""],
  ];
  return fields(lines.filter(([, value]) => value !== ""));
}
