import { execFileSync, spawn, spawnSync } from "node:child_process";
import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, dirname, join, relative } from "node:path";
import { freePorts, Program, until } from "../cluster";

/** The folder that OpenSearch is installed in, if `opensearch` is on PATH. */
export function findOpenSearch(): string | undefined {
  const path = process.env.PATH?.split(delimiter)
    .map((directory) => join(directory, "opensearch"))
    .find(existsSync);
  return path && join(realpathSync(path), "../..");
}

/** OpenSearch does not run as root. */
function serverAccount(): { uid: number; gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (option: string): number => Number(execFileSync("id", [option, "nobody"], { encoding: "utf8" }));
  return { uid: id("-u"), gid: id("-g") };
}

/** Another account cannot read an installation in root's home directory. Returns the copy of `home`. */
function copyInstallation(home: string, copy: string): string {
  // conda-forge's JDK and its libraries are in the prefix.
  const prefix = basename(dirname(home)) === "libexec" ? join(home, "../..") : home;
  if (spawnSync("cp", ["-al", prefix, copy]).status !== 0) {
    rmSync(copy, { recursive: true, force: true });
    execFileSync("cp", ["-a", prefix, copy]);
  }
  const copiedHome = join(copy, relative(prefix, home));
  // conda-forge's package lacks these, and the account could not create them.
  for (const name of ["plugins", "extensions"]) mkdirSync(join(copiedHome, name), { recursive: true });
  return copiedHome;
}

/** A temporary node on loopback, without security. */
export class OpenSearchServer {
  readonly url: string;
  private readonly directory = mkdtempSync(join(tmpdir(), "moldau-opensearch-"));
  private program: Program | undefined;
  private readonly account = serverAccount();
  private readonly home: string;

  private constructor(home: string, port: number) {
    this.home = this.account ? copyInstallation(home, join(this.directory, "installation")) : home;
    this.url = `http://127.0.0.1:${port}`;
  }

  /** `settings` are added to opensearch.yml. */
  static async start(settings: Readonly<Record<string, string | number>> = {}): Promise<OpenSearchServer> {
    const home = findOpenSearch();
    if (home === undefined) throw new Error("opensearch is not on PATH.");
    const [port, transportPort] = (await freePorts(2)) as [number, number];
    const server = new OpenSearchServer(home, port);
    try {
      server.configure({ "http.port": port, "transport.port": transportPort, ...settings });
      await server.restart();
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  /** Starts the node again on its data and its port. */
  async restart(): Promise<void> {
    await this.kill();
    const { home, directory } = this;
    // The archive has a JDK of its own, and conda-forge installs one beside it.
    const java = [join(home, "jdk"), join(home, "../../lib/jvm")].find(existsSync) ?? process.env.JAVA_HOME;
    const env = {
      PATH: process.env.PATH,
      OPENSEARCH_JAVA_HOME: java,
      OPENSEARCH_PATH_CONF: join(directory, "config"),
      OPENSEARCH_TMPDIR: directory,
    };
    const child = spawn(join(home, "bin/opensearch"), {
      env,
      cwd: home,
      stdio: ["ignore", "pipe", "pipe"],
      ...this.account,
    });
    const program = (this.program = new Program(child));
    const isReady = async (): Promise<boolean> => {
      if (program.exit) throw new Error(`OpenSearch ended with ${program.exit}:\n${program.output}`);
      return (await fetch(`${this.url}/_cluster/health?wait_for_status=yellow`).catch(() => undefined))?.ok === true;
    };
    await until("OpenSearch is ready", isReady, { intervalMs: 250 });
  }

  /** @throws unless the status is 2xx */
  async call<T = unknown>(method: string, path: string, body?: unknown): Promise<T> {
    const headers = { "content-type": "application/json" };
    const response = await fetch(this.url + path, { method, headers, body: body ? JSON.stringify(body) : null });
    if (response.ok) return (await response.json()) as T;
    throw new Error(`${method} ${path} returned ${response.status}: ${await response.text()}`);
  }

  /** All documents of an index, by ID. */
  async documents<T = Record<string, unknown>>(index: string): Promise<Map<string, T>> {
    type Page = { _scroll_id: string; hits: { hits: { _id: string; _source: T }[] } };
    await this.call("POST", `/${index}/_refresh`);
    const documents = new Map<string, T>();
    let page = await this.call<Page>("POST", `/${index}/_search?scroll=1m`, { size: 10_000, sort: ["_doc"] });
    while (page.hits.hits.length > 0) {
      for (const { _id, _source } of page.hits.hits) documents.set(_id, _source);
      page = await this.call<Page>("POST", "/_search/scroll", { scroll: "1m", scroll_id: page._scroll_id });
    }
    return documents;
  }

  /** kill -9. The data stays for `restart`. */
  async kill(): Promise<void> {
    await this.program?.stop("SIGKILL");
  }

  /** Ends the node, and removes its data. */
  async stop(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }

  private configure(given: Readonly<Record<string, string | number>>): void {
    const { home, directory } = this;
    const settings = {
      "discovery.type": "single-node",
      "network.host": "127.0.0.1",
      "path.data": join(directory, "data"),
      "path.logs": join(directory, "logs"),
      "cluster.routing.allocation.disk.threshold_enabled": "false",
      ...given,
    };
    const required = readFileSync(join(home, "config/jvm.options"), "utf8")
      .split("\n")
      .filter((line) => /-javaagent|--add-opens|java\.security\.manager|java\.io\.tmpdir/.test(line));
    const files = {
      "opensearch.yml": Object.entries(settings).map(([key, value]) => `${key}: ${value}`),
      "jvm.options": ["-Xms512m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", ...required],
      "log4j2.properties": [
        ...["appender.console.type = Console", "appender.console.name = console"],
        ...["rootLogger.level = warn", "rootLogger.appenderRef.console.ref = console"],
      ],
    };
    mkdirSync(join(directory, "config"));
    for (const [name, lines] of Object.entries(files)) writeFileSync(join(directory, "config", name), lines.join("\n"));
    if (!this.account) return;
    for (const path of [directory, join(directory, "config")]) chownSync(path, this.account.uid, this.account.gid);
  }
}
