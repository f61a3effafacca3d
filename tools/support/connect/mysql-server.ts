import { execFileSync, spawn, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { delimiter, join } from "node:path";
import { type Connection, type ConnectionOptions, createConnection } from "mysql2/promise";
import { freePort, Program } from "../cluster";

export type Flavor = "mysql" | "mariadb";

const COMMON_OPTIONS = [
  ...["--innodb-buffer-pool-size=64M", "--innodb-use-native-aio=0", "--innodb-doublewrite=0"],
  ...["--performance-schema=OFF", `--user=${userInfo().username}`],
];
const FLAVOR_OPTIONS = {
  mysql: ["--innodb-redo-log-capacity=32M"],
  mariadb: ["--innodb-log-file-size=32M"],
};

/** The server program on PATH. MariaDB installs a `mysqld` too, so the first one may be of the wrong flavor. */
export function findMysql(
  flavor: Flavor,
  folders = process.env.PATH,
): { readonly path: string; readonly version: string } | undefined {
  for (const directory of folders?.split(delimiter) ?? []) {
    const path = join(directory, flavor === "mysql" ? "mysqld" : "mariadbd");
    if (!existsSync(path)) continue;
    const output = spawnSync(path, ["--version"], { encoding: "utf8" }).stdout ?? "";
    const version = /Ver (\d+\.\d+\.\d+)/.exec(output)?.[1];
    if (version !== undefined && output.includes("MariaDB") === (flavor === "mariadb")) return { path, version };
  }
  return undefined;
}

/** A temporary server on loopback with a row-based binlog, an empty database `test`, and an account with all privileges. */
export class MysqlServer {
  readonly host = "127.0.0.1";
  readonly user = "moldau";
  readonly password = "moldau-secret";
  readonly directory = mkdtempSync(join(tmpdir(), "moldau-mysql-"));
  private program: Program | undefined;
  private serverId = 1;

  private constructor(
    readonly flavor: Flavor,
    readonly port: number,
    private readonly args: readonly string[],
    private readonly folders: string | undefined,
  ) {}

  /** `args` are further server options, such as `--binlog-row-metadata=FULL`. `folders` replaces PATH. */
  static async start(flavor: Flavor, args: readonly string[] = [], folders?: string): Promise<MysqlServer> {
    const template = initializedDirectory(flavor, folders);
    const server = new MysqlServer(flavor, await freePort(), args, folders);
    try {
      cpSync(template, join(server.directory, "data"), { recursive: true });
      const account = `'${server.user}'@'${server.host}'`;
      const statements = [
        "SET sql_log_bin = 0",
        "CREATE DATABASE IF NOT EXISTS test",
        `CREATE USER IF NOT EXISTS ${account} IDENTIFIED BY '${server.password}'`,
        `GRANT ALL ON *.* TO ${account} WITH GRANT OPTION`,
      ];
      writeFileSync(join(server.directory, "init.sql"), statements.map((each) => `${each};\n`).join(""));
      await server.restart();
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  /** Starts the server again on its data and its port. A running server is shut down first. */
  async restart(): Promise<void> {
    await this.program?.stop();
    const args = [
      ...["--no-defaults", ...COMMON_OPTIONS, ...FLAVOR_OPTIONS[this.flavor]],
      ...[`--datadir=${join(this.directory, "data")}`, `--init-file=${join(this.directory, "init.sql")}`],
      ...[`--socket=${join(this.directory, "socket")}`, `--bind-address=${this.host}`, `--port=${this.port}`],
      ...["--skip-name-resolve", `--server-id=${this.serverId}`, "--log-bin=binlog", "--binlog-format=ROW"],
      ...["--character-set-server=utf8mb4", ...(this.flavor === "mysql" ? ["--mysqlx=OFF"] : []), ...this.args],
    ];
    this.program = new Program(
      spawn(findMysql(this.flavor, this.folders)!.path, args, { stdio: ["ignore", "pipe", "pipe"] }),
    );
    await this.program.printed(/ready for connections/);
  }

  /** A connection to the database `test` that accepts several statements at once. The caller ends it. */
  async connect(options: ConnectionOptions = {}): Promise<Connection> {
    const { host, port, user, password } = this;
    const defaults = { database: "test", multipleStatements: true, dateStrings: true, supportBigNumbers: true };
    const connection = await createConnection({
      host,
      port,
      user,
      password,
      allowPublicKeyRetrieval: true,
      ...defaults,
      ...options,
    });
    // A test may kill the server while the connection is idle.
    return connection.on("error", () => undefined);
  }

  /** Runs statements on a connection of their own. */
  async query<Row = Record<string, unknown>>(sql: string, values?: unknown[]): Promise<Row[]> {
    const connection = await this.connect();
    try {
      return (await connection.query(sql, values))[0] as Row[];
    } finally {
      await connection.end();
    }
  }

  /** kill -9. The data stays for `restart`. */
  async kill(): Promise<void> {
    await this.program?.stop("SIGKILL");
  }

  /** Copies the data and the binlog at one instant, as a snapshot of the disk does. No transaction may commit meanwhile. */
  async backUp(): Promise<void> {
    await this.query("FLUSH LOCAL ENGINE LOGS");
    this.program!.child.kill("SIGSTOP");
    cpSync(join(this.directory, "data"), join(this.directory, "backup"), { recursive: true });
    this.program!.child.kill("SIGCONT");
  }

  /** Kills the server, and starts it on the data of `backUp`. Another server has its own id and UUID. */
  async restore({ isAnotherServer }: { isAnotherServer: boolean }): Promise<void> {
    await this.kill();
    const data = join(this.directory, "data");
    rmSync(data, { recursive: true });
    renameSync(join(this.directory, "backup"), data);
    if (isAnotherServer) {
      rmSync(join(data, "auto.cnf"), { force: true });
      this.serverId++;
    }
    await this.restart();
  }

  /** A clean shutdown. The data stays. */
  async shutDown(): Promise<void> {
    await this.query("SHUTDOWN");
    await this.program?.ended;
  }

  /** Ends the server, and removes its data. */
  async stop(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Initializing takes several seconds, so the result is cached for each version. */
function initializedDirectory(flavor: Flavor, folders: string | undefined): string {
  const server = findMysql(flavor, folders);
  if (server === undefined) throw new Error(`No ${flavor} server is on PATH.`);
  const directory = join(__dirname, "../apache-kafka/.work", `${flavor}-${server.version}`);
  if (existsSync(directory)) return directory;
  const partial = `${directory}.part-${process.pid}`;
  mkdirSync(partial, { recursive: true });
  const options = ["--no-defaults", `--datadir=${partial}`, ...COMMON_OPTIONS, ...FLAVOR_OPTIONS[flavor]];
  if (flavor === "mysql") execFileSync(server.path, [...options, "--initialize-insecure"], { stdio: "pipe" });
  else execFileSync("mariadb-install-db", [...options, "--skip-test-db"], { stdio: "pipe" });
  // Each copy must generate its own server_uuid.
  rmSync(join(partial, "auto.cnf"), { force: true });
  if (existsSync(directory)) rmSync(partial, { recursive: true });
  else renameSync(partial, directory);
  return directory;
}
