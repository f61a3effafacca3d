// Runs a release's own checks of the JDBC connectors against this checkout's connectors, on PostgreSQL.
import { cpSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { PostgresServer } from "../../support/connect/postgres-server";
import type { Checks } from "../../support/suites";
import type { Subject } from "../connect/jdbc/subject";
import type { Comparison } from "./comparison";
import { specsFolder } from "./released-specs";
import type { Tree } from "./releases";

const FOLDER = "tools/verify/connect/jdbc";

export async function runReleasedJdbcChecks(
  release: Tree,
  scratch: string,
  env: Record<string, string> = {},
): Promise<Comparison> {
  const folder = join(specsFolder(scratch), FOLDER);
  cpSync(join(release.directory, FOLDER), folder, { recursive: true });
  const checks = ["form", "source", "sink"].flatMap((part) => {
    const exported = createRequire(__filename)(join(folder, `${part}-checks.ts`)) as Record<string, Checks<Subject>>;
    return Object.entries(exported[`${part}Checks`]!);
  });
  const server = await PostgresServer.start();
  const subject: Subject = {
    isPostgres: true,
    config: {
      "connection.url": `jdbc:postgresql://${server.host}:${server.port}/postgres`,
      "connection.user": server.user,
      "connection.password": server.password,
    },
    query: (sql) => server.query(sql),
    kill: () => server.kill(),
    restart: () => server.restart(),
  };
  const breaks: string[] = [];
  Object.assign(process.env, env);
  try {
    for (const [name, run] of checks)
      await run(subject).catch(({ message }: Error) => breaks.push(`${name}: ${message.replace(/\s+/g, " ")}`));
  } finally {
    for (const name of Object.keys(env)) delete process.env[name];
    await server.stop();
  }
  return { checked: checks.length, breaks };
}
