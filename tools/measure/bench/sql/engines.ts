// The two SQL engines. Each is one process, which runs one query after another.
import { spawn, spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { PeakMemory } from "../figures/memory";
import { Program } from "../../../support/cluster";
import { ServerProcess } from "../../../verify/sql/deployment/server-process";
import { columnsOf } from "./events";
import { nameOf, type Query } from "./queries";

/** Flink commits at checkpoints, which are too expensive for Moldau's default of 100 ms. */
const COMMIT_INTERVAL_MS = 1_000;
/** The heap of a TaskManager in Flink's default configuration. Here it also holds the JobManager and the planner. */
const FLINK_HEAP = "-Xmx512m";
/** The delay of Flink's watermark, and Moldau's grace period. */
const DELAY_SECONDS = 4;
const OPENED_PACKAGES = ["java.lang", "java.util", "java.util.concurrent.atomic"];

export interface Engine {
  readonly name: "moldau" | "flink";
  readonly program: Program;
  readonly peak: PeakMemory;
  /** Starts a query that reads the topics `QUERY-bid` and `QUERY-auction`, and writes `QUERY-ENGINE`. */
  start(query: Query): Promise<void>;
  /** Whether the running query commits its offsets in this group. */
  ownsGroup(groupId: string): boolean;
  stop(query: Query): Promise<void>;
}

export interface Place {
  readonly bootstrap: readonly string[];
  /** A directory for state and temporary files. */
  readonly dir: string;
}

/** With `profiles`, SIGUSR2 starts and ends a CPU profile in that directory. */
export function startServer(
  { bootstrap, dir }: Place,
  { profiles, placement }: { profiles: string | undefined; placement: string },
): Promise<ServerProcess> {
  const hook = `--require ${JSON.stringify(join(__dirname, "../cpu-profile.cjs"))}`;
  return ServerProcess.start(bootstrap, join(dir, "moldau"), {
    KSQL_KSQL_STREAMS_COMMIT_INTERVAL_MS: String(COMMIT_INTERVAL_MS),
    KSQL_MOLDAU_KEY_PLACEMENT: placement,
    ...(profiles !== undefined && { NODE_OPTIONS: hook, CPU_PROFILE_DIR: profiles }),
  });
}

export function moldauEngine(server: ServerProcess): Engine {
  let sink = "";
  const kindOf = ({ moldau }: Query): string => (moldau("").includes("GROUP BY") ? "TABLE" : "STREAM");
  const formatOf = (topic: string): string => `WITH (KAFKA_TOPIC='${topic}', KEY_FORMAT='KAFKA', VALUE_FORMAT='JSON')`;
  return {
    name: "moldau",
    program: server.program,
    peak: new PeakMemory(server.program.child.pid!),
    async start(query) {
      sink = `RESULT_${query.name.toUpperCase()}`;
      for (const kind of query.reads) {
        const [key, ...values] = columnsOf[kind];
        await server.run(
          `CREATE STREAM ${kind} (${key} KEY, ${values.join(", ")}) ${formatOf(`${query.name}-${kind}`)};`,
        );
      }
      const select = query.moldau(`${DELAY_SECONDS} SECONDS`);
      await server.run(`CREATE ${kindOf(query)} ${sink} ${formatOf(`${query.name}-moldau`)} AS ${select};`);
    },
    ownsGroup: (groupId) => groupId.includes(`${sink}_`),
    async stop(query) {
      await server.run(`DROP ${kindOf(query)} ${sink};`);
      for (const kind of query.reads) await server.run(`DROP STREAM ${kind};`);
    },
  };
}

/** Returns Flink's class path, or the reason if Flink is not available. */
export async function buildFlink(): Promise<{ classPath: string } | string> {
  if (spawnSync("javac", ["-version"]).status !== 0) return "no JDK";
  const work = join(__dirname, "../.work/sql");
  const jars = join(work, "flink-2.2.1");
  mkdirSync(work, { recursive: true });
  const { fetchJars } = await import("../../../support/apache-kafka/maven.mjs");
  const problem = fetchJars(join(__dirname, "pom.xml"), jars);
  if (problem !== undefined) return problem;
  const classPath = [join(jars, "*"), work].join(delimiter);
  const javac = spawnSync("javac", ["-cp", classPath, "-proc:none", "-d", work, join(__dirname, "FlinkSession.java")]);
  if (javac.status !== 0) throw new Error(`FlinkSession.java does not compile:\n${String(javac.stderr)}`);
  return { classPath };
}

export function flinkEngine({ bootstrap, dir }: Place, classPath: string): Engine {
  const program = new Program(
    spawn("java", [
      FLINK_HEAP,
      ...OPENED_PACKAGES.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
      "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
      `-Djava.io.tmpdir=${dir}`,
      ...["-cp", classPath, "FlinkSession", pathToFileURL(join(dir, "checkpoints")).href, `${COMMIT_INTERVAL_MS} ms`],
    ]),
  );
  // If the JVM has ended, `printed` reports its output.
  program.child.stdin!.on("error", () => undefined);
  let count = 0;
  let groupId = "";
  const run = async (statement: string): Promise<void> => {
    program.child.stdin!.write(`${statement.replaceAll("\n", " ")}\n`);
    await program.printed(new RegExp(`^done ${++count}$`, "m"));
  };
  const createTable = (name: string, columns: readonly string[], options: Record<string, string>): Promise<void> => {
    const all = Object.entries({
      connector: "kafka",
      "properties.bootstrap.servers": bootstrap.join(),
      "key.format": "raw",
      "key.fields": nameOf(columns[0]!),
      "value.format": "json",
      "value.fields-include": "EXCEPT_KEY",
      ...options,
    }).map(([key, value]) => `'${key}' = '${value}'`);
    return run(`CREATE TABLE ${name} (${columns.join(", ")}) WITH (${all.join(", ")})`);
  };
  return {
    name: "flink",
    program,
    peak: new PeakMemory(program.child.pid!),
    async start(query) {
      groupId = `flink-${query.name}`;
      const isUsed = (column: string): boolean => new RegExp(`\\b${nameOf(column)}\\b`).test(query.flink);
      const time = [
        "ts TIMESTAMP_LTZ(3) METADATA FROM 'timestamp'",
        `WATERMARK FOR ts AS ts - INTERVAL '${DELAY_SECONDS}' SECOND`,
      ];
      for (const kind of query.reads) {
        // Moldau decodes only the columns that a query uses, so Flink's tables have no others.
        const [key, ...values] = columnsOf[kind];
        await createTable(kind, [key, ...values.filter(isUsed), ...(isUsed(time[0]!) ? time : [])], {
          topic: `${query.name}-${kind}`,
          "scan.startup.mode": "earliest-offset",
          "properties.group.id": groupId,
          "properties.isolation.level": "read_committed",
        });
      }
      await createTable("results", query.columns, {
        topic: `${query.name}-flink`,
        "sink.delivery-guarantee": "exactly-once",
        "sink.transactional-id-prefix": groupId,
        "properties.transaction.timeout.ms": "600000",
        // As in Moldau's runtime. Kafka's defaults favor latency, which a transaction does not gain from.
        "properties.linger.ms": "100",
        "properties.batch.size": "262144",
      });
      await run(`INSERT INTO results ${query.flink}`);
    },
    ownsGroup: (id) => id === groupId,
    async stop(query) {
      await run("CANCEL");
      for (const table of [...query.reads, "results"]) await run(`DROP TABLE ${table}`);
    },
  };
}
