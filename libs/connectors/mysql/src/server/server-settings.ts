import { ConfigError } from "@moldau/connect";
import type { Flavor } from "../config";
import type { Connection } from "./connection";

export interface ServerSettings {
  readonly flavor: Flavor;
  readonly usesGtids: boolean;
  /** The server stores the names of tables in lower case, whatever a statement says. */
  readonly lowersNames: boolean;
  /** The binlog has the cascading actions of foreign keys, because the server performs them instead of InnoDB. */
  readonly logsCascades: boolean;
  /** The global variables that the connector reads. One that the server lacks is absent. */
  readonly variables: Readonly<Record<string, string | undefined>>;
}

const REQUIRED = { binlog_format: "ROW", binlog_row_image: "FULL" };
const VARIABLES = [
  ...Object.keys(REQUIRED),
  ...["binlog_row_metadata", "log_slave_updates", "log_replica_updates", "innodb_native_foreign_keys"],
  ...["version", "log_bin", "binlog_row_value_options", "gtid_mode", "lower_case_table_names", "server_id"],
];

export async function readSettings(connection: Connection): Promise<ServerSettings> {
  const rows = await connection.query("SHOW GLOBAL VARIABLES WHERE Variable_name IN (?)", [VARIABLES]);
  const variables = Object.fromEntries(rows.map((row) => [row.Variable_name!, row.Value]));
  const flavor = variables.version?.includes("MariaDB") ? "mariadb" : "mysql";
  const usesGtids = flavor === "mariadb" || variables.gtid_mode === "ON";
  const logsCascades = variables.innodb_native_foreign_keys === "OFF";
  return { flavor, usesGtids, logsCascades, lowersNames: variables.lower_case_table_names === "1", variables };
}

/** @throws ConfigError with every setting that must change */
export function checkSettings({ flavor, variables }: ServerSettings): void {
  const invalid = (message: string): Error => new ConfigError(message, { key: "database.hostname" });
  if (variables.binlog_row_metadata === undefined) {
    throw invalid(`The server has version ${variables.version}. The connector needs MySQL 8.0 or MariaDB 10.5.`);
  }
  const required = {
    ...REQUIRED,
    ...(variables.binlog_row_metadata === "NO_LOG" && { binlog_row_metadata: "FULL" }),
    ...(flavor === "mysql" && { binlog_row_value_options: "" }),
  };
  const wrong = Object.entries(required).filter(([name, value]) => (variables[name] ?? "") !== value);
  const problems: string[] = [];
  if (variables.log_bin !== "ON") problems.push("The server writes no binlog. Restart it with the option log-bin.");
  if (wrong.length > 0) {
    const found = wrong.map(([name]) => `${name}=${variables[name]}`).join(" and ");
    const scope = flavor === "mysql" ? "PERSIST" : "GLOBAL";
    const statements = wrong.map(([name, value]) => `SET ${scope} ${name} = '${value}';`).join(" ");
    const lasting = flavor === "mysql" ? "" : " Add the same to the server's option file.";
    problems.push(`The server has ${found}, so its binlog lacks data that events need. Run: ${statements}${lasting}`);
  }
  if (problems.length > 0) throw invalid(problems.join(" "));
}
