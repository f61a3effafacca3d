import type { CopySchemas } from "@moldau/connect";
import type { Verification } from "../api";
import type { Connector } from "../connector/connector";

const POLL_MS = 1_000;
const WAIT_MS = 600_000;
/** The worker drops a column some seconds after the source, and the copy's progress does not show that it is about to. */
const DROP_PAUSES_MS = [5_000, 10_000, 20_000];

/**
 * Runs `verify`. If that finds differences or fails while the copy follows a migration, waits for the migration and verifies
 * again, because a copy is expected to differ until then.
 */
export async function despiteMigration(...[sink, subject, verify]: Parameters<typeof despiteNewTypes>) {
  let result = await despiteNewTypes(sink, subject, verify);
  for (const pauseMs of DROP_PAUSES_MS) {
    if (!result.extraColumns?.dropped.length) break;
    sink.scope.emit({ type: "progress", text: `Waiting for the copy of ${subject.table} to follow a migration` });
    await sink.scope.sleep(pauseMs);
    result = await despiteNewTypes(sink, subject, verify);
  }
  return result;
}

async function despiteNewTypes(
  { scope }: Connector,
  { table, schemas }: { table: string; schemas: () => Promise<CopySchemas | undefined> },
  verify: () => Promise<Verification>,
): Promise<Verification> {
  const progress = async () => (await schemas())?.progressOf(table) ?? { isUnderway: false, version: "" };
  const before = await progress();
  const first = verify();
  const isEqual = await first.then(({ differences }) => differences.length === 0).catch(() => false);
  if (isEqual) return first;
  let now = await progress().catch(() => before);
  if (!now.isUnderway && now.version === before.version) return first;
  scope.emit({ type: "progress", text: `Waiting for the copy of ${table} to follow a migration` });
  for (const endMs = performance.now() + WAIT_MS; now.isUnderway && performance.now() < endMs; now = await progress())
    await scope.sleep(POLL_MS);
  return verify();
}
