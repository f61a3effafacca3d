import { createHash } from "node:crypto";
import { ConfigError, type Context, defineSource } from "@moldau/connect";
import { connect, ignoredConnectionKeys, withDatabase } from "../database/connect";
import { sourceKeys, type SourceSettings } from "./config";
import { columnsOf, cursorOf, type Origin, originsOf } from "./origins";
import { Poller } from "./poller";

const TABLE_LISTS = ["table.whitelist", "table.blacklist", "table.include.list", "table.exclude.list"] as const;

/** A source that polls with SELECT, like Confluent's. An *origin* is one table, or the configured query, and has its own `Poller`. */
export const jdbcSource = defineSource({
  name: "io.confluent.connect.jdbc.JdbcSourceConnector",
  aliases: ["io.aiven.connect.jdbc.JdbcSourceConnector"],
  documentation: "Polls tables or a query of PostgreSQL, MySQL or MariaDB.",
  config: sourceKeys,
  ignoredKeys: [
    ...ignoredConnectionKeys,
    "table.poll.interval.ms",
    "table.monitoring.*",
    "query.retry.attempts",
    "quote.sql.identifiers",
  ],
  unsupportedKeys: {
    "query.suffix": [],

    "incrementing.initial": ["-1"],
    "numeric.precision.mapping": ["false"],
    "transaction.isolation.mode": ["DEFAULT", "READ_COMMITTED", "REPEATABLE_READ"],
  },
  exactlyOnce: ({ mode }) => mode !== "bulk",

  async validate(context) {
    const { config } = context;
    if (config.query && !config["topic.prefix"])
      throw new ConfigError("With query, topic.prefix names the topic.", { key: "topic.prefix" });
    if (config.query && TABLE_LISTS.some((key) => config[key].length > 0)) {
      throw new ConfigError("Set either query or a list of tables.", { key: "query" });
    }
    await withDatabase(context, async (database) => {
      const origins = await originsOf(database, config);
      warnOfMissingTables(origins, context);
      for (const origin of origins) cursorOf(origin, await columnsOf(database, origin), config);
    });
  },

  tasks({ config }, tasksMax) {
    const count = config.query ? 1 : Math.min(tasksMax, config["table.whitelist"].length || Infinity);
    return Array.from({ length: count }, () => ({}));
  },

  async *read(context) {
    const { config, signal, taskId, taskCount } = context;
    const database = await connect(context);
    const pollers = new Map<string, Poller>();
    try {
      for (let isFirst = true; !signal.aborted; isFirst = false) {
        const origins = await originsOf(database, config);
        if (isFirst) warnOfMissingTables(origins, context);
        for (const origin of origins) {
          // A table stays with its task when others are created, so that no two tasks read it.
          if (createHash("sha256").update(origin.name).digest().readUInt32BE() % taskCount !== taskId) continue;
          if (!pollers.has(origin.name)) pollers.set(origin.name, new Poller(database, origin, context));
          yield* pollers.get(origin.name)!.poll();
        }
        await context.sleep(config["poll.interval.ms"]);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      database.close();
    }
  },
});

function warnOfMissingTables(origins: readonly Origin[], { config, log }: Context<SourceSettings>): void {
  if (origins.length >= Math.max(1, config["table.whitelist"].length)) return;
  const found = origins.map(({ name }) => name).join(", ") || "none";
  log.warn(`Some tables do not exist or cannot be read, and the task waits for them. Found: ${found}.`);
}
