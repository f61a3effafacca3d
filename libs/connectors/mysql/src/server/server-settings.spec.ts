import type { Connection } from "./connection";
import { readSettings } from "./server-settings";

test.each([
  [{ version: "9.6.0", innodb_native_foreign_keys: "OFF" }, true],
  [{ version: "9.6.0", innodb_native_foreign_keys: "ON" }, false],
  [{ version: "8.4.3" }, false],
])("whether the binlog of a server with %j has cascades", async (variables, expected) => {
  const query = (_sql: string, [names]: [string[]]) =>
    Promise.resolve(
      Object.entries(variables).flatMap(([name, Value]) =>
        names.includes(name) ? { Variable_name: name, Value } : [],
      ),
    );
  expect((await readSettings({ query } as unknown as Connection)).logsCascades).toBe(expected);
});
