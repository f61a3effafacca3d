import { parseDatabaseUrl } from "@moldau/admin-kit";
import { parseConnectorFile } from "../connector-file";
import { planCopy, resourceOf } from "./plan";
import { parseTarget } from "./target";

const env = { MOLDAU_TARGET_PASSWORD: "007" };
const planOf = (source: string, target: string, ...tables: string[]) =>
  planCopy({
    source: parseDatabaseUrl(source, "source", env),
    target: parseTarget(target, env),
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

it.each([
  ["file:///srv/my%20lake/", { name: "shop-to-my_lake-sink", directory: "/srv/my lake/", "topics.dir": "" }],
  ["file:///D:/lake", { directory: "D:/lake" }],
  ["s3://data/a/b/?region=eu-west-1", { "s3.bucket.name": "data", "topics.dir": "a/b", "s3.region": "eu-west-1" }],
])("writes Parquet files to %s", (target, keys) => {
  expect(planOf("mysql://app@db/shop", target).sink).toMatchObject({ ...keys, "format.class": "ParquetFormat" });
});

it.each(["file://lake", "file:lake", "s3:///lake", "s3://key:secret@lake", "s3://lake?acl=x"])(
  "rejects the target %s",
  (target) => {
    expect(() => planOf("mysql://app@db/shop", target)).toThrow(/^(?!.*secret).*must have the form file/);
  },
);
