// DuckDB is an optional peer dependency, so it is looked up at run time, and only the part of its API that is used is declared here.
import { execSync } from "node:child_process";
import { createRequire } from "node:module";
import { join } from "node:path";
import { CliError } from "@moldau/admin-kit";

const PACKAGE = "@duckdb/node-api";
const VERSION_MIN = "1.5";

export interface Connection {
  runAndReadAll(sql: string): Promise<{ getRowsJson(): unknown[][] }>;
  prepare(sql: string): Promise<{ destroySync(): void }>;
  readonly progress: { readonly percentage: number };
  interrupt(): void;
  closeSync(): void;
}

export interface Instance {
  connect(): Promise<Connection>;
  closeSync(): void;
}

export interface DuckDb {
  version(): string;
  readonly DuckDBInstance: { create(path: string, settings: Record<string, string>): Promise<Instance> };
}

/** The user's project, Moldau's own installation, and npm's global packages. The last is slow to find, so it is lazy. */
function* installations(): Generator<string> {
  yield process.cwd();
  yield __dirname;
  try {
    yield execSync("npm root --global", { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).trim();
  } catch {
    // Without npm there are no global packages.
  }
}

/** @throws CliError with the command that installs it */
export function findDuckDb(folders: Iterable<string> = installations()): DuckDb {
  const install = `install it with npm install ${PACKAGE} in this project, or with npm install --global ${PACKAGE}`;
  let problem = "";
  for (const folder of folders) {
    const load = createRequire(join(folder, "index.js"));
    try {
      const duckDb = load(PACKAGE) as DuckDb;
      const version = duckDb.version().replace(/^v/, "");
      if (version.localeCompare(VERSION_MIN, "en", { numeric: true }) >= 0) return duckDb;
      problem ||= ` ${VERSION_MIN} or later, but found ${version}`;
    } catch (error) {
      const reason = (error as Error).message.split("\n")[0]!;
      if (!reason.includes(`'${PACKAGE}'`)) problem ||= `, which does not load (${reason})`;
    }
  }
  throw new CliError(`moldau query needs DuckDB${problem}; ${install}`);
}
