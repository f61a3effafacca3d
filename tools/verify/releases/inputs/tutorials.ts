// The README and the tutorials of a release, followed with the release and with the candidate.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PostgresServer } from "../../../support/connect/postgres-server";
import { followTutorial, hasPsql, newReader } from "../../how-to/follow-tutorial";
import type { Comparison } from "../comparison";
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

/** The page shows the results, so each side's outcome is only whether it has printed them. Brief seeds take the pages in turn. */
export async function compareTutorials({
  release,
  candidate,
  seed,
  isBrief,
  scratch,
  patienceMs,
}: Run): Promise<Comparison> {
  const lockstep = new Lockstep(
    { state: "on the release", root: release.directory },
    [{ state: "new on the candidate", root: candidate.directory }],
    patienceMs,
  );
  const pages = PAGES.filter((page) => page !== WITH_DATABASE || hasPsql());
  if (pages.length < PAGES.length) console.log(`SKIPPED ${WITH_DATABASE}: PostgreSQL is not installed`);
  for (const page of isBrief ? [pages[(seed - 1) % pages.length]!] : pages) {
    const text = readFileSync(join(release.directory, page), "utf8");
    await lockstep.require(page, async ({ root }) => {
      const postgres = page === WITH_DATABASE ? await PostgresServer.start() : undefined;
      const reader = { ...newReader({ root, parent: scratch }), allowsWarnings: true };
      await followTutorial(text, reader, postgres).finally(() => postgres?.stop());
    });
  }
  return lockstep;
}
