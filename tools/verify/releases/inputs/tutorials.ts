// The README and the tutorials of a release, followed with the release and with the candidate.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PostgresServer } from "../../../support/connect/postgres-server";
import { followTutorial, hasPsql, newReader } from "../../how-to/follow-tutorial";
import { type Comparison, formerEnvironment } from "../comparison";
import type { Run } from "./histories";
import { Lockstep } from "./lockstep";

const WITH_DATABASE = "docs/connect/tutorial.md";
const PAGES = [
  "README.md",
  "docs/sql/getting-started.md",
  WITH_DATABASE,
  "docs/tutorial.md",
  "docs/streams/tutorial.md",
];

/** The page shows the results, so each side's outcome is only whether it has printed them. Consecutive seeds take the pages in turn. */
export async function compareTutorial({
  release,
  candidate,
  minor,
  seed,
  scratch,
  patienceMs,
}: Run): Promise<Comparison> {
  const lockstep = new Lockstep<{ state: string; root: string; env?: Record<string, string> | undefined }>(
    { state: "on the release", root: release.directory },
    [{ state: "new on the candidate", root: candidate.directory, env: formerEnvironment(minor) }],
    patienceMs,
  );
  const pages = PAGES.filter((page) => page !== WITH_DATABASE || hasPsql());
  if (pages.length < PAGES.length) console.log(`SKIPPED ${WITH_DATABASE}: PostgreSQL is not installed`);
  const page = pages[(seed - 1) % pages.length]!;
  const text = readFileSync(join(release.directory, page), "utf8");
  await lockstep.require(page, async ({ root, env }) => {
    const postgres = page === WITH_DATABASE ? await PostgresServer.start() : undefined;
    const reader = { ...newReader({ root, parent: scratch }), env, allowsWarnings: true };
    await followTutorial(text, reader, postgres).finally(() => postgres?.stop());
  });
  return lockstep;
}
