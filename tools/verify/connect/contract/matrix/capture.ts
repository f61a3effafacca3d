// Gives each column a table, and captures it: the first values in the snapshot, and the others from the log.
import { type SourceConnector, type SourceRecord, type Struct, type StructSchema, testSource } from "@moldau/connect";
import { mysqlSource } from "@moldau/connectors-mysql";
import { postgresConnector } from "@moldau/connectors-postgres";
import type { MysqlServer } from "../../../../support/connect/mysql-server";
import type { PostgresServer } from "../../../../support/connect/postgres-server";
import { COLUMN, COLUMNS, type Database, literalOf, type Version } from "./columns";
import type { Row } from "./judge";
import { withShape } from "./shapes";

export interface Table {
  readonly title: string;
  /** A row's id is its index, as is its record's. */
  readonly rows: readonly Row[];
  readonly records: readonly SourceRecord[];
}

export async function captureTables(database: Database, server: PostgresServer | MysqlServer): Promise<Table[]> {
  const isPostgres = database === "postgresql";
  const run = (statements: string[]) =>
    server.query([isPostgres ? "SET timezone = 'UTC'" : "SET time_zone = '+00:00'", ...statements].join(";"));
  const [setup, migration]: [string[], string[]] = [[], []];
  const tables = COLUMNS[database].map(({ first, second }, index) => {
    const name = `source_${index}`;
    const rows: Row[] = [{ id: 0, value: null, family: (first ?? second!).family, isChanged: false }];
    const insert = ({ family, shape, values }: Version, isChanged: boolean) =>
      values.map((value) => {
        const id = rows.push({ id: rows.length, value, family, shape, isChanged }) - 1;
        return `INSERT INTO ${name} VALUES (${id}, ${withShape(literalOf(database, family, value), shape)})`;
      });
    setup.push(`CREATE TABLE ${name} (id int PRIMARY KEY${first ? `, ${COLUMN} ${first.type} NULL` : ""})`);
    setup.push(`INSERT INTO ${name} (id) VALUES (0)`, ...(first ? insert(first, false) : []));
    const change = !first ? `ADD ${COLUMN}` : isPostgres ? `ALTER ${COLUMN} TYPE` : `MODIFY ${COLUMN}`;
    if (second) migration.push(`ALTER TABLE ${name} ${change} ${second.type}`, ...insert(second, first !== undefined));
    return { name, rows, title: `${database} ${first?.type ?? "nothing"}${second ? ` to ${second.type}` : ""}` };
  });

  await run(setup);
  const source = await testSource((isPostgres ? postgresConnector : mysqlSource) as SourceConnector, {
    config: {
      "database.hostname": server.host,
      "database.port": server.port,
      "database.user": server.user,
      "database.password": server.password,
      "topic.prefix": "p",
      "table.include.list": ".*source_.*",
      ...(isPostgres && { "database.dbname": "postgres", "interval.handling.mode": "numeric" }),
    },
  });
  const take = async (statements: readonly string[]) => {
    const events: SourceRecord[] = [];
    const count = statements.filter((each) => each.startsWith("INSERT")).length;
    while (events.length < count)
      events.push(...(await source.take(1)).filter(({ topic }) => topic.includes("source_")));
    return events;
  };
  try {
    const snapshot = await take(setup);
    // The migration waits for the snapshot's locks, which the task releases when it is read further.
    const [changes] = await Promise.all([take(migration), run(migration)]);
    const records = [...snapshot, ...changes].map(unwrapped);
    return tables.map(({ name, ...table }) => ({
      ...table,
      records: records.filter(({ topic }) => topic.endsWith(name)),
    }));
  } finally {
    await source.close();
  }
}

function unwrapped(event: SourceRecord): SourceRecord {
  const { schema } = (event.valueSchema as StructSchema).fields.find(({ name }) => name === "after")!;
  return { ...event, value: (event.value as Struct).after!, valueSchema: schema };
}
