// A copy through the migrations of its source.
import { findMysql, MysqlServer } from "../../../support/connect/mysql-server";
import { findPostgres } from "../../../support/connect/postgres-server";
import { describeUnless, includesLong } from "../../../support/suites";
import { Site } from "../copy/site";
import { APPLICATIONS, checkApplication, missingApplications } from "./applications";
import { ownRowTests } from "./own-rows";
import { checkPairs } from "./pairs";
import { rebuildTests } from "./rebuilds";
import { checkFirstSnapshot, checkLockedTables, swapWaitTests } from "./waits";

describeUnless(!(findPostgres() && findMysql("mariadb")) && "PostgreSQL or MariaDB is not installed")("schemas", () => {
  const site = new Site();
  let mysql: Promise<MysqlServer> | undefined;
  const servers = {
    postgresql: () => site.postgres,
    mariadb: () => site.mariadb,
    mysql: () => (mysql ??= MysqlServer.start("mysql")),
  };
  beforeAll(() => site.start());
  afterAll(() => Promise.all([site.stop(), mysql?.then((server) => server.stop())]));

  describe("rebuilds", () => rebuildTests(site));
  describe("own rows", () => ownRowTests(site));
  describe("waits", () => {
    swapWaitTests(site);
    for (const kind of includesLong && findMysql("mysql") ? (["mariadb", "mysql"] as const) : (["mariadb"] as const)) {
      test(`no migration waits for the first snapshot of ${kind}`, async () =>
        checkFirstSnapshot(site, await servers[kind]()));
      test(`locked tables do not hold up the first snapshot of ${kind}`, async () =>
        checkLockedTables(site, await servers[kind]()));
    }
  });
  describe("pairs", () => {
    const add = (source: keyof typeof servers, target: keyof typeof servers) =>
      test(`${source} to ${target}`, async () => {
        const pair = { source: await servers[source](), target: await servers[target]() };
        await checkPairs(site, `${source}2${target}`, pair);
      });
    add("postgresql", "postgresql");
    add("mariadb", "mariadb");
    if (!includesLong) return;
    add("postgresql", "mariadb");
    add("mariadb", "postgresql");
    if (findMysql("mysql")) add("mysql", "mysql");
  });
  if (includesLong)
    describeUnless(missingApplications())("applications", () => {
      for (const [application, script] of Object.entries(APPLICATIONS))
        for (const kind of ["postgresql", findMysql("mysql") ? "mysql" : "mariadb"] as const)
          test(`${application} on ${kind}`, async () =>
            checkApplication(site, `${application}4${kind}`, { script, server: await servers[kind]() }));
    });
});
