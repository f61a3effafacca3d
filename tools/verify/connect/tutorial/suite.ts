// Follows the README and all tutorials one after another in one folder, on free ports, and compares the output with the pages.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PostgresServer } from "../../../support/connect/postgres-server";
import { describeUnless, temporaryFolder } from "../../../support/suites";
import { followTutorial, hasPsql, newReader } from "../../how-to/follow-tutorial";

const root = join(__dirname, "../../../..");
const reader = newReader({ root, parent: temporaryFolder("tutorials") });

function follow(page: string, postgres?: PostgresServer): Promise<void> {
  return followTutorial(readFileSync(join(root, page), "utf8"), reader, postgres);
}

test.each(["README.md", "docs/tutorial.md", "docs/sql/getting-started.md", "docs/streams/tutorial.md"])(
  "the commands of %s print what the page shows",
  (page) => follow(page),
);

describeUnless(!hasPsql() && "PostgreSQL is not installed")("the tutorial of Connect", () => {
  test("its commands print what the page shows", async () => {
    const postgres = await PostgresServer.start();
    try {
      await follow("docs/connect/tutorial.md", postgres);
      assert.deepEqual(await postgres.query("SELECT slot_name FROM pg_replication_slots"), []);
    } finally {
      await postgres.stop();
    }
  });
});
