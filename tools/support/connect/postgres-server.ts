// A temporary PostgreSQL server on a loopback port, with logical decoding enabled.
import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  chownSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { freePort, until } from "@moldau/e2e-support";
import { Client } from "pg";

/** The folder with the server's programs: on PATH, or where Debian installs them. Undefined if there is none. */
export function findPostgres(): string | undefined {
  const debian = "/usr/lib/postgresql";
  const versions = existsSync(debian) ? readdirSync(debian).sort((a, b) => Number(b) - Number(a)) : [];
  const folders = [...(process.env.PATH ?? "").split(delimiter), ...versions.map((each) => join(debian, each, "bin"))];
  return folders.find((folder) => existsSync(join(folder, "initdb")) && existsSync(join(folder, "postgres")));
}

/** PostgreSQL does not run as root. */
function serverAccount(): { uid: number; gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (option: string): number => Number(execFileSync("id", [option, "nobody"], { encoding: "utf8" }));
  return { uid: id("-u"), gid: id("-g") };
}

export class PostgresServer {
  readonly host = "127.0.0.1";
  readonly user = "postgres";
  readonly password = "postgres-secret";
  private readonly account = serverAccount();
  private readonly folder = mkdtempSync(join(tmpdir(), "moldau-postgres-"));
  private readonly data = join(this.folder, "data");
  private process: ChildProcess | undefined;

  /** `settings` are added to postgresql.conf. */
  static async start(
    settings: Readonly<Record<string, string | number>> = {},
    programs = findPostgres(),
  ): Promise<PostgresServer> {
    if (programs === undefined) throw new Error("PostgreSQL is not installed.");
    const server = new PostgresServer(programs, await freePort());
    await server.initialize(settings);
    await server.restart();
    return server;
  }

  private constructor(
    private readonly programs: string,
    readonly port: number,
  ) {
    if (this.account) chownSync(this.folder, this.account.uid, this.account.gid);
  }

  get pid(): number {
    return this.process!.pid!;
  }

  /** Writes a file that only the server can read, such as a TLS key, and returns its path. */
  writeFile(name: string, content: string | Uint8Array): string {
    const path = join(this.folder, name);
    writeFileSync(path, content, { mode: 0o600 });
    if (this.account) chownSync(path, this.account.uid, this.account.gid);
    return path;
  }

  /** The caller ends the client. It survives a `kill`, and then rejects its queries. */
  async connect(database = "postgres"): Promise<Client> {
    const { host, port, user, password } = this;
    const client = new Client({ host, port, user, password, database }).on("error", () => undefined);
    await client.connect();
    return client;
  }

  /** Runs statements on a connection of their own, and returns the rows of the last one. */
  async query<Row = Record<string, unknown>>(sql: string, database?: string): Promise<Row[]> {
    const client = await this.connect(database);
    try {
      return [await client.query(sql)].flat().at(-1)!.rows as Row[];
    } finally {
      await client.end();
    }
  }

  /** Starts the server on its data and port, after `kill` or `shutDown`. `settings` apply until it stops. */
  async restart(settings: readonly string[] = []): Promise<void> {
    // After kill -9, the lock file names a process that may not have been reaped yet.
    rmSync(join(this.data, "postmaster.pid"), { force: true });
    const child = spawn(
      join(this.programs, "postgres"),
      ["-D", this.data, ...settings.flatMap((each) => ["-c", each])],
      {
        ...this.account,
        cwd: this.folder,
        stdio: ["ignore", "ignore", "pipe"],
      },
    );
    this.process = child;
    const quit = (): void => void child.kill("SIGQUIT");
    process.once("exit", quit);
    child.once("exit", () => process.off("exit", quit));
    let log = "";
    child.stderr.on("data", (data) => (log = (log + String(data)).slice(-4000)));
    await until("PostgreSQL accepts connections", () => {
      if (child.exitCode !== null) throw new Error(`PostgreSQL exited with status ${child.exitCode}: ${log}`);
      return this.query("SELECT 1").catch(() => undefined);
    });
  }

  /** kill -9 of the server and all its processes. */
  async kill(): Promise<void> {
    if (!this.running()) return;
    this.signalChildren("SIGKILL");
    await this.signal("SIGKILL");
  }

  /** Copies the data at one instant, as a snapshot of the disk does. The copy has the replication slots. */
  backUp(): void {
    this.signalChildren("SIGSTOP");
    execFileSync("cp", ["-a", this.data, join(this.folder, "backup")]);
    this.signalChildren("SIGCONT");
    this.process!.kill("SIGCONT");
  }

  /**
   * Kills the server, and starts it on the data of `backUp`: as it is, as a standby that is promoted, or with the WAL up to a
   * restore point. The last two begin a new timeline.
   */
  async restore(how: "as-it-is" | "promoted" | { readonly restorePoint: string }): Promise<void> {
    await this.kill();
    const former = join(this.folder, "former");
    renameSync(this.data, former);
    renameSync(join(this.folder, "backup"), this.data);
    if (how !== "as-it-is") this.writeFile(how === "promoted" ? "data/standby.signal" : "data/recovery.signal", "");
    const recovery = typeof how === "object" && [
      `restore_command=cp ${former}/pg_wal/%f %p`,
      `recovery_target_name=${how.restorePoint}`,
      "recovery_target_action=promote",
    ];
    await this.restart(recovery || []);
    if (how === "promoted") await this.query("SELECT pg_promote()");
    await until("the recovery ends", async () => (await this.query("SELECT WHERE pg_is_in_recovery()")).length === 0);
    rmSync(former, { recursive: true });
  }

  /** Each child has its own process group. The server is stopped first, so that it starts no more of them. */
  private signalChildren(signal: NodeJS.Signals): void {
    this.process!.kill("SIGSTOP");
    const children = execFileSync("pgrep", ["-P", String(this.pid)], { encoding: "utf8" });
    for (const pid of children.trim().split("\n")) process.kill(Number(pid), signal);
  }

  /** A fast shutdown, as `pg_ctl stop` does by default. The data stays. */
  async shutDown(): Promise<void> {
    await this.signal("SIGINT");
  }

  /** Stops the server, and deletes its data. */
  async stop(): Promise<void> {
    await this.signal("SIGQUIT");
    rmSync(this.folder, { recursive: true, force: true });
  }

  private running(): ChildProcess | undefined {
    return this.process?.exitCode === null && this.process.signalCode === null ? this.process : undefined;
  }

  private async signal(signal: NodeJS.Signals): Promise<void> {
    const server = this.running();
    if (server?.kill(signal)) await once(server, "exit");
  }

  private async initialize(settings: Readonly<Record<string, string | number>>): Promise<void> {
    const passwordFile = this.writeFile("password", this.password);
    const options = ["--auth=scram-sha-256", "--encoding=UTF8", "--locale=C", "--no-sync", `--pwfile=${passwordFile}`];
    await promisify(execFile)(join(this.programs, "initdb"), ["-D", this.data, "-U", this.user, ...options], {
      ...this.account,
      cwd: this.folder,
    });
    const all = {
      listen_addresses: this.host,
      port: this.port,
      unix_socket_directories: "",
      wal_level: "logical",
      max_replication_slots: 32,
      max_wal_senders: 32,
      // The page cache survives kill -9.
      fsync: "off",
      // These segments are files in the data folder, so kill -9 leaves nothing elsewhere.
      dynamic_shared_memory_type: "mmap",
      ...settings,
    };
    const lines = Object.entries(all).map(([name, value]) => `${name} = '${value}'\n`);
    appendFileSync(join(this.data, "postgresql.conf"), lines.join(""));
  }
}
