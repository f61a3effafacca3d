import { OffsetState } from "@moldau/connect";
import type { Database } from "../database/database";
import { FailoverGuard } from "./failover-guard";
import type { Origin } from "./origins";

it.each([
  ["the same server has deleted the row", "1", [], 150n, false],
  ["the new server has the row", "2", [["150", "read"]], 150n, true],
  ["the offset was moved back", "2", [], 50n, false],
  ["the new server lacks the row", "2", [], 150n, "failed over"],
  ["the new server has given its id to another row", "2", [["150", "new"]], 150n, "failed over"],
])("if %s", async (_, laterServer, rows, offset, expected) => {
  let server = "1";
  const database = {
    dialect: "postgresql",
    rows: async () => [[server]],
    async *select() {
      yield { rows };
    },
  } as unknown as Database;
  const guard = new FailoverGuard(database, { name: "t", from: "t" } as Origin, new OffsetState());
  await guard.check("id", undefined);
  guard.noteRow(150n, ["150", "read"]);
  server = laterServer;
  const outcome = await guard.check("id", offset).catch((error: Error) => /failed over/.exec(error.message)?.[0]);
  expect(outcome).toBe(expected);
});
