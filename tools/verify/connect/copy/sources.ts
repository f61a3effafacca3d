// What capture must not do to its source. These tests use the copies of earlier ones, and end the databases.
import { until } from "@moldau/e2e-support";
import { type Site, WAIT } from "./site";

export function sourceTests(site: Site): void {
  test("a snapshot does not wait for an application's locks", async () => {
    const application = await site.mariadb.connect({ database: "store" });
    const copied = await site.postgres.connect("lake");
    await copied.query("DELETE FROM tags");
    await application.query("BEGIN; SELECT * FROM tags WHERE id = 3 FOR UPDATE");
    await site.api.call("POST", "/connectors/store-to-lake-source/snapshot", { tables: ["store.tags"] });
    await until("the rows are read", async () => (await copied.query("SELECT FROM tags")).rowCount === 2, WAIT);
    await Promise.all([application.end(), copied.end()]);
  });

  test("paused connectors let their databases shut down", async () => {
    for (const name of ["shop-to-reports-source", "store-to-lake-source"]) {
      await site.api.call("PUT", `/connectors/${name}/pause`);
      await until(
        "the task pauses",
        async () => (await site.api.healthyStatus(name))?.tasks[0]?.state === "PAUSED",
        WAIT,
      );
    }
    const shop = await site.postgres.connect("shop");
    await shop
      .query("INSERT INTO log SELECT repeat('x', 1000) FROM generate_series(1, 20000)")
      .finally(() => shop.end());
    await site.mariadb.query(
      "USE store; CREATE TABLE filler (id int PRIMARY KEY, line text) SELECT seq AS id, repeat('x', 1000) AS line FROM seq_1_to_20000",
    );
    await Promise.all([site.postgres.shutDown(), site.mariadb.shutDown()]);
  });
}
