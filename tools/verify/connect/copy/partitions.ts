// Partitioned tables whose keys are declared on their partitions.
import assert from "node:assert/strict";
import { eventually } from "@moldau/e2e-support";
import { database, type Site, WAIT } from "./site";

const partition = (name: string, of: string, bounds: string): string =>
  `CREATE TABLE ${name} PARTITION OF ${of} FOR VALUES ${bounds}; ALTER TABLE ${name} ADD PRIMARY KEY (id)`;

export function partitionTests(site: Site): void {
  test("a table without a key is copied through its partitions, which may repeat a key", async () => {
    const [from, to] = [await database(site.postgres, "parted"), await database(site.postgres, "parted_copy")];
    await from.query(`CREATE TABLE events (id int NOT NULL, year int, n int) PARTITION BY LIST (year);
      CREATE TABLE others (LIKE events) PARTITION BY LIST (year); ${partition("others_1", "others", "IN (1)")};
      ${partition("events_1", "events", "IN (1)")}; ${partition("events_2", "events", "IN (2)")};
      INSERT INTO events VALUES (1, 1, 0), (1, 2, 0), (2, 1, 0), (3, 1, 0); INSERT INTO others VALUES (1, 1, 0)`);
    assert.match(await site.copy(0, from.url, to.url, "--table", "events"), /Equal: 2 of 2/);
    await from.query(`${partition("events_3", "events", "IN (3)")}; INSERT INTO events VALUES (1, 3, 0);
      UPDATE events SET n = year WHERE id = 1; UPDATE events SET year = 2 WHERE id = 2; DELETE FROM events WHERE id = 3`);
    const copied = "TABLE events_1 UNION ALL TABLE events_2 UNION ALL TABLE events_3 ORDER BY 1, 2";
    const rows = await from.select("TABLE events ORDER BY 1, 2");
    await eventually(async () => assert.deepEqual(await to.select(copied), rows), WAIT);
    assert.deepEqual(await to.select("SELECT FROM pg_tables WHERE tablename LIKE 'others%'"), []);
  });
}
