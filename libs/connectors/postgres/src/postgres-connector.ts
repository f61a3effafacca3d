import { defineSource } from "@moldau/connect";
import { postgresConfig, postgresKeys } from "./config";
import { parseOffset } from "./offsets";

export const postgresConnector = defineSource({
  name: "io.debezium.connector.postgresql.PostgresConnector",
  documentation: "Captures the rows of PostgreSQL tables and their changes, as Debezium's events.",
  config: postgresConfig,
  ...postgresKeys,
  definesTransactions: true,
  exactlyOnce: () => true,

  async validate(context) {
    const { validate } = await import("./validate.js");
    await validate(context);
  },

  async *read(context) {
    const { read } = await import("./read.js");
    yield* read(context);
  },

  async openTable(context, name) {
    const { openTable } = await import("./snapshot/table-chunks.js");
    return openTable(context, name);
  },

  async release(context) {
    const { release } = await import("./release.js");
    return release(context);
  },

  alterOffsets(_context, offsets) {
    for (const { offset } of offsets) if (offset) parseOffset(offset);
  },
});
