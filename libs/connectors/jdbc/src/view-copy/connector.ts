import { ConfigError, defineSink, errorKindOf } from "@moldau/connect";
import { VIEW_COPY_CLASS } from "@moldau/extensions";
import { withDatabase } from "../database/connect";
import type { Database } from "../database/database";
import { type ViewCopyContext, viewCopyKeys } from "./config";
import { OffsetsTable } from "./offsets-table";
import { sinkSettingsOf } from "./sink-settings";
import { SqlServer } from "./sql-server";
import { ViewCopyFeed } from "./view-copy-feed";

export const viewCopySink = defineSink({
  name: VIEW_COPY_CLASS,
  documentation: "Keeps SQL views as tables of PostgreSQL, all at one commit of their database.",
  config: viewCopyKeys,
  tasks: () => [{}],
  async validate(context) {
    await inTarget(context, (offsets) => offsets.checkOwnership());
    await checkViews(context);
  },
  start() {
    throw new ConfigError("This connector reads no topics, so it has no records to preview or replay.");
  },
  openFeed: async (context) => new ViewCopyFeed(context, await SqlServer.of(context)),
  async alterOffsets(context, partitions) {
    if (partitions) throw new ConfigError("The offsets of a copy of views are in its database, and can only be reset.");
    await inTarget(context, (offsets) => offsets.releaseAll());
  },
});

function inTarget(context: ViewCopyContext, work: (offsets: OffsetsTable) => Promise<void>): Promise<void> {
  return withDatabase({ ...context, config: sinkSettingsOf(context) }, (database: Database) => {
    if (database.dialect !== "postgresql")
      throw new ConfigError("Views can be copied only into PostgreSQL.", { key: "connection.url" });
    return work(new OffsetsTable(database, context));
  });
}

/** A missing view is only a warning, because `moldau apply` may be about to create it. */
async function checkViews(context: ViewCopyContext): Promise<void> {
  const server = await SqlServer.of(context);
  try {
    const { obstacle } = await server.commit({ views: context.config.views.map((name) => ({ name })), waitMs: 0 });
    if (obstacle?.kind === "unsuitable") throw new ConfigError(obstacle.message, { key: "views" });
    if (obstacle && obstacle.kind !== "pending") context.log.warn(`${obstacle.message} The copy will wait for it.`);
  } catch (cause) {
    if (errorKindOf(cause) !== "retriable") throw cause;
    throw new ConfigError((cause as Error).message, { cause, key: "sql.server.url" });
  } finally {
    server.close();
  }
}
