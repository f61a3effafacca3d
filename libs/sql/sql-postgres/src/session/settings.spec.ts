import { Settings } from "./settings";

function inTransaction(): Settings {
  const settings = new Settings();
  settings.begin();
  settings.set("statement_timeout", "1");
  settings.savepoint("a");
  settings.set("statement_timeout", "2");
  settings.savepoint("b");
  settings.set("statement_timeout", "3", true);
  return settings;
}

it("undoes the values that were set after a savepoint, also for the commit", () => {
  const settings = inTransaction();
  settings.rollBackTo("b");
  expect(settings.statementTimeoutMs).toBe(2);
  settings.rollBackTo("a");
  settings.end("commit");
  expect(settings.statementTimeoutMs).toBe(1);
});

it("keeps the values of a released savepoint, and finds an earlier one of the same name", () => {
  const settings = inTransaction();
  settings.savepoint("a");
  settings.release("a");
  expect(settings.statementTimeoutMs).toBe(3);
  settings.rollBackTo("a");
  expect(settings.statementTimeoutMs).toBe(1);
});
