import { defineSource, type SourceConnector } from "@moldau/connect";
import { type Flavor, mysqlConfig, mysqlKeys } from "./config";

/** The flavor selects the names in events. Either connector reads either server. */
function defineConnector(flavor: Flavor, name: string, product: string): SourceConnector<typeof mysqlConfig> {
  return defineSource({
    name,
    documentation: `Captures the rows and changes of ${product} tables, as Debezium's events.`,
    config: mysqlConfig,
    ...mysqlKeys,
    definesTransactions: true,
    exactlyOnce: (config) => config["snapshot.mode"] !== "always" && config["snapshot.locking.mode"] !== "none",
    async validate(context) {
      await (await import("./validate.js")).validate(context, flavor);
    },
    async alterOffsets(context, offsets) {
      (await import("./capture/offset.js")).checkOffsets(context.config["topic.prefix"], offsets);
    },
    async openTable(context, name) {
      return (await import("./snapshot/table-chunks.js")).openTable(context, flavor, name);
    },
    // The server keeps nothing for a reader of its binlog.
    release: () => Promise.resolve([]),
    async *read(context) {
      yield* (await import("./read-changes.js")).readChanges(context, flavor);
    },
  });
}

export const mysqlSource = defineConnector("mysql", "io.debezium.connector.mysql.MySqlConnector", "MySQL");
export const mariadbSource = defineConnector("mariadb", "io.debezium.connector.mariadb.MariaDbConnector", "MariaDB");

export const plugins = [mysqlSource, mariadbSource];
