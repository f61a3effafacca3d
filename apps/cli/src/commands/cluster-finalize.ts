import type { Admin } from "@moldau/client";
import type { Command } from "commander";
import { CliError, examples, plural, type Session, table } from "@moldau/admin-kit";

/** Finalizing skips this feature, because it permanently changes how the quorum is configured, and is not tied to a release. */
const QUORUM_FEATURE = "kraft.version";

interface Change {
  name: string;
  from: number;
  to: number;
}

/** Raises the feature levels to what the release supports: the last step of an upgrade (Kafka's UpdateFeatures). */
export function clusterFinalize(parent: Command, session: Session): void {
  parent
    .command("finalize")
    .description("finish an upgrade: raise the feature levels to what all nodes support; this cannot be undone")
    .option("--dry-run", "check every node and show what would change")
    .addHelpText(
      "after",
      examples([
        ["moldau cluster finalize --dry-run", "once every node runs the new release"],
        ["moldau cluster finalize", "for example, after an import from Apache Kafka"],
      ]),
    )
    .action((options: { dryRun?: boolean }) => run(session, options.dryRun ?? false));
}

async function run(session: Session, dryRun: boolean): Promise<void> {
  const changes = await session.withAdmin(async (admin) => {
    const found = await levelsToRaise(admin);
    if (found.length > 0) {
      const updates = found.map(({ name, to }) => ({ name, level: to, type: "upgrade" as const }));
      const outcomes = await admin.updateFeatures(updates, { validateOnly: dryRun });
      const rejected = outcomes.find(({ error }) => error !== null);
      if (rejected?.error) throw rejected.error;
    }
    return found;
  });
  await session.print({
    data: { dryRun, changes },
    text: async () => {
      if (changes.length === 0) return "nothing to do: every feature is at the highest level of this release";
      const rows = await table(
        ["FEATURE", "FROM", "TO"],
        changes.map(({ name, from, to }) => [name, from, to]),
      );
      return `${rows}\n\n${dryRun ? "all nodes support these levels; nothing was changed" : "finalized"}`;
    },
  });
}

/** @throws CliError if a node does not support a level that another node supports */
export async function levelsToRaise(admin: Admin): Promise<Change[]> {
  const { nodes } = await admin.describeCluster();
  const responses = await Promise.all(
    nodes.map(async ({ nodeId }) => ({ nodeId, ...(await admin.describeFeatures(nodeId)) })),
  );
  const newest = responses.reduce((a, b) => (b.finalizedEpoch > a.finalizedEpoch ? b : a));
  const levels = new Map(newest.finalized.map(({ name, max }) => [name, max]));
  const highest = new Map<string, number>();
  for (const { name, max } of responses.flatMap(({ supported }) => supported)) {
    highest.set(name, Math.max(max, highest.get(name) ?? 0));
  }
  const changes = [...highest]
    .map(([name, to]) => ({ name, from: levels.get(name) ?? 0, to }))
    .filter(({ name, from, to }) => name !== QUORUM_FEATURE && to > from)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const { name, to } of changes) {
    const older = responses.filter(({ supported }) => (supported.find((each) => each.name === name)?.max ?? 0) < to);
    if (older.length === 0) continue;
    const ids = older.map(({ nodeId }) => nodeId).join(", ");
    throw new CliError(
      `${plural(older.length, "node")} (${ids}) ${older.length === 1 ? "does" : "do"} not support ${name} ${to}: upgrade every node first`,
    );
  }
  return changes;
}
