import { spawn, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fetchJars } from "../apache-kafka/maven.mjs";
import { freePort, Program, until } from "../cluster";
import { ConnectApi } from "./connect-api";

const pomOf = (name: string): string => join(__dirname, "java", `${name}.xml`);
const versionOf = (name: string): string =>
  /<\/artifactId><version>([^<]+)/.exec(readFileSync(pomOf(name), "utf8"))![1]!;

export const javaWorkerVersion = versionOf("worker");
export const debeziumVersion = versionOf("debezium");

const cache = join(__dirname, "../apache-kafka/.work");
export const workerJars = join(cache, `connect-${javaWorkerVersion}`);
const workerClasses = `${workerJars}-classes`;
export const pluginPath = join(cache, `debezium-${debeziumVersion}`);

const CHEAP_FLAGS = ["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];
/** The defaults of Kafka's `connect-distributed.sh` and `kafka-run-class.sh`. */
export const PRODUCTION_FLAGS = [
  ...["-Xms256M", "-Xmx2G", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20"],
  ...["-XX:InitiatingHeapOccupancyPercent=35", "-XX:+ExplicitGCInvokesConcurrent", "-XX:MaxInlineLevel=15"],
];

export interface JavaWorkerOptions {
  readonly bootstrap: string;
  /** Installs Debezium's connectors for PostgreSQL, MySQL and MariaDB. */
  readonly debezium?: boolean;
  /** Uses the JVM flags of Kafka's scripts instead of flags that save CPU time at startup. */
  readonly benchmark?: boolean;
  /** Further entries of the class path. */
  readonly classPath?: readonly string[];
  /** Worker keys that are added to those of `workerProperties`. */
  readonly properties?: Readonly<Record<string, string | number | boolean>>;
  readonly logLevel?: "error" | "warn" | "info" | "debug";
}

export interface JavaWorker {
  readonly url: string;
  readonly api: ConnectApi;
  readonly program: Program;
  stop(signal?: NodeJS.Signals): Promise<void>;
}

/** Fetches the jars if necessary. Returns the reason if Java, Maven or the download is missing. */
export function prepareJavaWorker({ debezium = false } = {}): string | undefined {
  if (spawnSync("java", ["-version"]).status !== 0) return "no Java";
  const failed = fetchJars(pomOf("worker"), workerJars) ?? compileClasses();
  return failed ?? (debezium ? fetchJars(pomOf("debezium"), join(pluginPath, "connectors")) : undefined);
}

function compileClasses(): string | undefined {
  if (existsSync(join(workerClasses, "org/apache/kafka/common/utils/AppInfoParser.class"))) return undefined;
  const { status } = spawnSync("javac", ["-d", workerClasses, join(__dirname, "java/AppInfoParser.java")]);
  return status === 0 ? undefined : "no Java compiler";
}

/** The text of a `connect-distributed.properties` with small internal topics, for either kind of worker. */
export function workerProperties(port: number, { bootstrap, properties }: JavaWorkerOptions): string {
  const group = properties?.["group.id"] ?? "connect";
  const all = {
    "bootstrap.servers": bootstrap,
    "group.id": group,
    listeners: `http://127.0.0.1:${port}`,
    "key.converter": "org.apache.kafka.connect.json.JsonConverter",
    "value.converter": "org.apache.kafka.connect.json.JsonConverter",
    "config.storage.topic": `${group}-configs`,
    "offset.storage.topic": `${group}-offsets`,
    "status.storage.topic": `${group}-status`,
    "config.storage.replication.factor": 1,
    "offset.storage.replication.factor": 1,
    "status.storage.replication.factor": 1,
    "offset.storage.partitions": 1,
    "status.storage.partitions": 1,
    "offset.flush.interval.ms": 1000,
    ...properties,
  };
  return Object.entries(all)
    .map(([key, value]) => `${key}=${String(value).replaceAll("\\", "\\\\")}\n`)
    .join("");
}

/** Runs Kafka's `ConnectDistributed`, and waits until it is healthy. @throws with its output, if it does not start */
export async function startJavaWorker(options: JavaWorkerOptions): Promise<JavaWorker> {
  const missing = prepareJavaWorker(options);
  if (missing) throw new Error(`The Java worker cannot start: ${missing}`);
  const port = await freePort();
  const directory = mkdtempSync(join(tmpdir(), "moldau-java-worker-"));
  const file = join(directory, "worker.properties");
  // Scanning every class for plug-ins would take most of the startup time (KIP-898).
  const plugins = { "plugin.discovery": "service_load", ...(options.debezium && { "plugin.path": pluginPath }) };
  writeFileSync(file, workerProperties(port, { ...options, properties: { ...plugins, ...options.properties } }));
  const args = [
    ...(options.benchmark ? PRODUCTION_FLAGS : CHEAP_FLAGS),
    `-Dorg.slf4j.simpleLogger.defaultLogLevel=${options.logLevel ?? "warn"}`,
    ...[
      "-cp",
      [join(workerJars, "*"), workerClasses, ...(options.classPath ?? [])].join(delimiter),
      "org.apache.kafka.connect.cli.ConnectDistributed",
      file,
    ],
  ];
  const program = new Program(spawn("java", args, { stdio: ["ignore", "pipe", "pipe"] }));
  const url = `http://127.0.0.1:${port}`;
  const api = new ConnectApi(url);
  const stop = async (signal?: NodeJS.Signals): Promise<void> => {
    await program.stop(signal);
    rmSync(directory, { recursive: true, force: true });
  };
  try {
    const isReady = (): Promise<boolean> => {
      if (program.exit !== undefined) throw new Error(`The Java worker ended (${program.exit}):\n${program.output}`);
      return api.isHealthy();
    };
    await until("the Java worker is healthy", isReady, { intervalMs: 500 });
    return { url, api, program, stop };
  } catch (error) {
    await stop("SIGKILL");
    throw error;
  }
}
