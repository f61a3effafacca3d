// Copies of views in PostgreSQL. tools/verify/sql/README.md describes the model.
import { SeededRandom } from "@moldau/base";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { argumentsOf, check, checkEach, describeUnless, includesLong, isBrief } from "../../../support/suites";
import { commandChecks } from "./commands";
import { type Event, EVENTS, Life } from "./life";
import { checkSecured } from "./secured";
import { Site } from "./site";

const { values } = argumentsOf("npm run verify -- sql view-copies [--brief] [--seeds=N] [--first=SEED] [--rows=N]", {
  seeds: { type: "string", default: isBrief ? "1" : "4" },
  first: { type: "string", default: "1" },
  rows: { type: "string", default: "20000" },
});
const BRIEF_EVENTS: readonly Event[] = ["connection", "migration", "compaction"];

async function live(seed: number): Promise<string> {
  const random = new SeededRandom(seed);
  const below = (limit: number) => random.below(limit);
  const remaining = [...(isBrief ? BRIEF_EVENTS : EVENTS)];
  const events = remaining.slice().flatMap(() => remaining.splice(below(remaining.length), 1));
  const site = new Site({ isSplit: seed % 4 === 0, sharesDatabase: seed % 2 === 1 });
  try {
    await site.start();
    return await new Life(site, below).run(events);
  } catch (error) {
    console.log(
      `Repeat it with: npm run verify -- sql view-copies --only=seed --seeds=1 --first=${seed}${isBrief ? " --brief" : ""}`,
    );
    throw error;
  } finally {
    await site.stop();
  }
}

describeUnless(!findPostgres() && "PostgreSQL is not installed")("view-copies", () => {
  for (let count = 0; count < Number(values.seeds); count++) {
    const seed = Number(values.first) + count;
    check(`seed ${seed}`, () => live(seed));
  }
  if (!includesLong) return;
  check("a secured cluster", async () => {
    const postgres = await PostgresServer.start();
    return checkSecured(postgres, Number(values.rows)).finally(() => postgres.stop());
  });
  describe("commands", () => {
    const site = new Site({ isSplit: false, sharesDatabase: false });
    beforeAll(() => site.start());
    afterAll(() => site.stop());
    checkEach(commandChecks, () => site);
  });
});
