// A real Apache Kafka from Maven Central, to compare with. The comparing program starts and stops it.
import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePorts } from "@moldau/e2e-support";
import { fetchJars } from "./maven.mjs";

const here = dirname(fileURLToPath(import.meta.url));

/** Which Apache Kafka this is. */
export const referenceVersion = /kafka_2\.13<\/artifactId><version>([^<]+)/.exec(
  readFileSync(join(here, "pom.xml"), "utf8"),
)[1];

const work = join(here, ".work", referenceVersion);
const jars = join(work, "lib");
const classes = join(work, "classes");

/** Class path of the broker and of the programs beside this file. */
export const classPath = `${join(jars, "*")}:${classes}`;

/** Fetches Kafka's store for tests. Returns the settings that make a broker tier into `folder`, or why that is not possible. */
export function prepareTieredStorage(folder) {
  const storeJars = join(work, "tiered-storage");
  return (
    fetchJars(join(here, "tiered-storage.xml"), storeJars) ?? {
      "remote.log.storage.manager.class.name": "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
      "remote.log.storage.manager.class.path": join(storeJars, "*"),
      "remote.log.metadata.manager.listener.name": "PLAINTEXT",
      "rlmm.config.remote.log.metadata.topic.num.partitions": 1,
      "rlmm.config.remote.log.metadata.topic.replication.factor": 1,
      "rlmm.config.remote.log.metadata.topic.min.isr": 1,
      "rsm.config.dir": folder,
    }
  );
}

const quietly = (command, args) => {
  try {
    execFileSync(command, args, { stdio: ["ignore", "pipe", "pipe"], encoding: "utf8" });
    return undefined;
  } catch (error) {
    return String(error.stderr || error.stdout || error.message)
      .trim()
      .split("\n")
      .pop();
  }
};

/** Fetches and compiles what is missing. Undefined when a cluster can be started, else why not. */
export function prepareReference(say = () => undefined) {
  if (quietly("javac", ["-version"]) || quietly("mvn", ["-v"])) return "no JDK with Maven";
  if (!existsSync(jars)) say(`fetching Apache Kafka ${referenceVersion} from Maven Central …`);
  const failed = fetchJars(join(here, "pom.xml"), jars);
  if (failed) return failed;
  const programs = ["ReferenceCluster", "ReferenceNodes", "ConfigKeys"];
  const isCurrent = (name) => {
    const compiled = join(classes, `${name}.class`);
    return existsSync(compiled) && statSync(compiled).mtimeMs > statSync(join(here, `${name}.java`)).mtimeMs;
  };
  if (programs.every(isCurrent)) return undefined;
  mkdirSync(classes, { recursive: true });
  const sources = programs.map((name) => join(here, `${name}.java`));
  return quietly("javac", ["-cp", join(jars, "*"), "-d", classes, ...sources]);
}

/** Apache Kafka, all brokers in one JVM: node 1 is the controller, too. */
export class ReferenceCluster {
  /**
   * `port`: of node 1; the next ones follow, and the controller's is 50 above. Without it free ports are chosen with the
   * first start, and `bootstrap` is known then.
   */
  constructor({ dir, port, brokers = 1, logDirs = 1, options = {} }) {
    Object.assign(this, { dir, brokers, logDirs, options });
    if (port !== undefined) this.ports = [...Array.from({ length: brokers }, (_, i) => port + i), port + 50];
  }

  get bootstrap() {
    return `127.0.0.1:${this.ports[0]}`;
  }

  get pid() {
    return this.process.pid;
  }

  async start() {
    // A port that somebody else takes in the meantime ends this start with an error.
    this.ports ??= await freePorts(this.brokers + 1);
    mkdirSync(this.dir, { recursive: true });
    const settings = Object.entries(this.options).map(([key, value]) => `${key}=${value}`);
    this.process = spawn(
      "java",
      [
        `-Xmx${384 + 128 * this.brokers}m`,
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        classPath,
        "ReferenceCluster",
        this.dir,
        this.ports.join(","),
        String(this.logDirs),
        ...settings,
      ],
      { stdio: ["pipe", "pipe", "pipe"] },
    );
    const child = this.process;
    const end = () => child.kill("SIGKILL");
    process.once("exit", end);
    child.once("exit", () => process.off("exit", end));
    let said = "";
    await new Promise((resolve, reject) => {
      const late = setTimeout(() => reject(new Error(`Apache Kafka was not ready after 180 s: ${said}`)), 180_000);
      this.process.stdout.on("data", (data) => {
        said += data;
        if (/^ready$/m.test(said)) {
          clearTimeout(late);
          resolve();
        }
      });
      this.process.stderr.on("data", (data) => (said += data));
      this.process.on("exit", (code) =>
        reject(new Error(`Apache Kafka ended with status ${code}: ${said.slice(-2000)}`)),
      );
    });
  }

  /** kill -9. It may be started again on its data. */
  async kill() {
    const ended = new Promise((resolve) => this.process.once("exit", resolve));
    if (this.process.kill("SIGKILL")) await ended;
  }

  /** Ends it. With `keep` it stops cleanly, and may be started again on its data. */
  async stop({ keep = false } = {}) {
    if (this.process && this.process.exitCode === null && this.process.signalCode === null) {
      const ended = new Promise((resolve) => this.process.once("exit", resolve));
      if (keep) this.process.stdin.end();
      else this.process.kill("SIGKILL");
      await ended;
    }
    if (!keep) rmSync(this.dir, { recursive: true, force: true });
  }
}
