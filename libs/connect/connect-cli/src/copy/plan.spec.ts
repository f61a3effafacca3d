import { parseDatabaseUrl } from "@moldau/admin-kit";
import { parseConnectorFile } from "../connector-file";
import { planCopy, resourceOf } from "./plan";

const env = { MOLDAU_TARGET_PASSWORD: "007" };
const planOf = (source: string, target: string, ...tables: string[]) =>
  planCopy({
    source: parseDatabaseUrl(source, "source", env),
    target: parseDatabaseUrl(target, "target", env),
    tables,
  });

it("keeps the accounts out of the URL, and prints files with the same configurations", async () => {
  const { source, sink } = planOf(
    "postgres://app:p%40ss@[::1]/shop?sslmode=require",
    "jdbc:mysql://dw/reports?user=etl",
    "a$b",
  );
  expect(source).toMatchObject({
    "database.hostname": "::1",
    "database.password": "p@ss",
    "database.sslmode": "require",
    "table.include.list": "public\\.a\\$b",
  });
  expect(sink).toMatchObject({ "connection.url": "jdbc:mysql://dw:3306/reports", "connection.password": "007" });
  for (const config of [source, sink])
    expect((await parseConnectorFile("copy.yaml", await resourceOf(config))).config).toEqual(config);
});

it.each([
  ["oracle://app:secret@db/shop", /^(?!.*secret).*source must have the form/],
  ["mysql://app@db", /source must have the form/],
  ["mariadb://other@127.0.0.1:3306/reports", /the same database/],
  ["postgresql://app@db/shop?sslcrl=x", /parameter sslcrl is not supported/],
])("rejects the source %s", (source, message) => {
  expect(() => planOf(source, "mysql://etl@localhost/reports")).toThrow(message);
});
