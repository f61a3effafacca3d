import { OffsetState, requireConfig } from "@moldau/connect";
import { parseStatement } from "../binlog/statements";
import { mysqlConfig } from "../config";
import { noteMigration, noteStatement } from "./migrations";
import { createSelection } from "./selection";

function start() {
  const properties = { "database.hostname": "h", "database.user": "u", "topic.prefix": "p" };
  const log = { debug() {}, info() {}, warn() {} };
  const context = {
    config: requireConfig({ config: mysqlConfig }, properties),
    properties,
    log,
    state: new OffsetState(),
  };
  const selection = createSelection(context, "mysql");
  const { states } = selection.capture;
  return (pos: number, sql: string): string | undefined => {
    const statement = parseStatement(sql, { database: "shop", lowersNames: false });
    if (statement.kind === "tables") noteMigration(context, selection, statement.changes[0]!, `binlog:${pos}`);
    else noteStatement(selection, { sql, position: `binlog:${pos}` });
    const suspicion = states.suspicionOf("shop.t");
    if (suspicion) states.repairs.judge("shop.t", { isEqual: true, hasNewKey: false });
    return suspicion?.cause;
  };
}

test("an added column is new, also when its statement is read again, unless a copy may have its older values", () => {
  const causeAt = start();
  for (let reading = 0; reading < 2; reading++) {
    expect(causeAt(1, "ALTER TABLE t ADD c int")).toBeUndefined();
    expect(causeAt(2, "ALTER TABLE t DROP c")).toBeUndefined();
    expect(causeAt(3, "ALTER TABLE t ADD c int")).toContain("redefined");
  }
});

test("a table is suspected if a logged statement names it, or if it is created again", () => {
  const causeAt = start();
  expect(causeAt(1, "CREATE TABLE t (id int)")).toBeUndefined();
  expect(causeAt(2, "UPDATE other SET n = 1")).toBeUndefined();
  expect(causeAt(3, "UPDATE `shop`.`t` SET n = 1")).toContain("as a statement");
  expect(causeAt(4, "DROP TABLE t")).toBeUndefined();
  expect(causeAt(5, "CREATE TABLE IF NOT EXISTS t (id int)")).toContain("replaced");
});

test.each([
  "MODIFY label varchar(50) AS (concat(b, a)) STORED",
  "MODIFY name varchar(50) CHARACTER SET utf8mb4",
  "MODIFY name blob",
  "CHANGE state state enum('b', 'a')",
  "CONVERT TO CHARACTER SET utf8mb4",
])("a table is compared after %s", (clause) => {
  expect(start()(1, `ALTER TABLE t ${clause}`)).toMatch(/^In shop\.t, .*may have changed/);
});
