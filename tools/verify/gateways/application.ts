// A process with third-party clients. Its arguments are the CA file, the password and its topic. It reads these commands:
//
//   consume BOOTSTRAP GROUP MIN_BYTES       starts a consumer
//   produce BOOTSTRAP CODEC RATE ID…        starts a producer for each client id, with RATE records a second
//   stop                                    flushes and closes the producers
//
// It prints `done` after each command, `acknowledged NUMBER PRODUCER`, `consumed GROUP NUMBER TRACEPARENT` and `error TEXT`.
// librdkafka also prints `unauthenticated TEXT` if it takes a connection's end for a failed authentication.
import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { fetchJars } from "../../support/apache-kafka/maven.mjs";
import { Program, until } from "../../support/cluster";
import { work } from "../conformance/python.mjs";
import { bootstrapOf, PASSWORD, PATIENCE, type Site } from "./site";

/** The programs of these libraries can be traced, and can compress. */
export const LIBRARIES = ["java", "confluent-kafka", "kafkajs"] as const;
export const ALL_LIBRARIES = [...LIBRARIES, "franz-go", "sarama", "kafka-go", "aiokafka", "moldau"] as const;
export type Library = (typeof ALL_LIBRARIES)[number];

const sourceOf = (name: string): string => join(__dirname, "clients", name);
const jars = join(work, "traced-java-2.34.0");
const python = join(work, "traced-python/bin/python");
const goClient = join(work, "gateway-go-client");
const AGENT = join(jars, "opentelemetry-javaagent-2.34.0.jar");
const JVM_FLAGS = ["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];

/** Installs the clients if necessary. Returns the reason if that fails. */
export function installClients(): string | undefined {
  const succeeds = (command: string, ...args: string[]) => spawnSync(command, args).status === 0;
  const hasPython =
    succeeds(python, "-c", "import aiokafka, opentelemetry.instrumentation.confluent_kafka") ||
    (succeeds("python3", "-m", "venv", join(python, "../..")) &&
      succeeds(python, "-m", "pip", "install", "-r", sourceOf("requirements.txt")));
  if (!hasPython) return "confluent-kafka and aiokafka could not be installed (needs python3 with venv and PyPI)";
  if (!succeeds("go", "build", "-C", sourceOf("go"), "-buildvcs=false", "-o", goClient))
    return "the Go clients could not be built (needs Go and its module proxy)";
  const compiles = () => succeeds("javac", "-proc:none", "-cp", join(jars, "*"), "-d", jars, sourceOf("Client.java"));
  return fetchJars(sourceOf("pom.xml"), jars) ?? (compiles() ? undefined : "javac cannot compile the Java client");
}

export class Application {
  readonly acknowledged = new Set<string>();
  readonly errors: string[] = [];
  readonly authenticationErrors: string[] = [];
  /** The trace ids of the consumed records that their producer has sampled. */
  readonly sampled = new Set<string>();
  readonly program: Program;
  private readonly consumed = new Map<string, Set<string>>();
  private readonly countByProducer = new Map<string, number>();
  private readonly site: Site;
  private unfinished = 0;

  /** With a collector, OpenTelemetry's instrumentation samples 1 % of the records. */
  constructor(
    readonly library: Library,
    { site, topic, collectorUrl }: { site: Site; topic: string; collectorUrl?: string },
  ) {
    this.site = site;
    const agent = collectorUrl ? [`-javaagent:${AGENT}`] : [];
    const [command, ...args] = {
      java: ["java", ...JVM_FLAGS, ...agent, "-cp", [jars, join(jars, "*")].join(delimiter), "Client"],
      "confluent-kafka": [python, sourceOf("client.py")],
      kafkajs: [process.execPath, sourceOf("client.cjs")],
      "franz-go": [goClient, library],
      sarama: [goClient, library],
      "kafka-go": [goClient, library],
      aiokafka: [python, sourceOf("aiokafka-client.py")],
      moldau: [process.execPath, "--import=tsx", "--conditions=@moldau/source", sourceOf("moldau-client.ts")],
    }[library];
    const env = {
      ...process.env,
      OTEL_EXPORTER_OTLP_ENDPOINT: collectorUrl,
      OTEL_TRACES_SAMPLER: "parentbased_traceidratio",
      OTEL_TRACES_SAMPLER_ARG: "0.01",
      OTEL_METRICS_EXPORTER: "none",
      OTEL_LOGS_EXPORTER: "none",
    };
    this.program = new Program(spawn(command!, [...args, site.caFile, PASSWORD, topic], { env }));
    // Only the log is collected as output.
    const input = this.program.child.stdout!.removeAllListeners("data");
    createInterface({ input }).on("line", (line) => this.onEvent(line.split(" ")));
  }

  consume(bootstrap: string, group: string, minBytes = 1): Promise<void> {
    this.consumed.set(group, new Set());
    return this.run("consume", bootstrap, group, minBytes);
  }

  produce(
    bootstrap: string,
    { codec = "none", rate, ids }: { codec?: string; rate: number; ids: string[] },
  ): Promise<void> {
    return this.run("produce", bootstrap, codec, rate, ...ids);
  }

  /** Stops the producers, and waits until every group has every acknowledged record. */
  async finish(): Promise<void> {
    await this.run("stop");
    await this.catchesUp();
  }

  async acknowledges(records: number): Promise<void> {
    const wanted = this.acknowledged.size + records;
    await this.until(`has sent ${records} records`, () => this.acknowledged.size >= wanted);
  }

  async hasProducers(count: number): Promise<void> {
    await this.until(`has sent records with ${count} producers`, () => this.countByProducer.size >= count);
  }

  /** Waits until each producer has sent so many further records, and every group has them. No producer may have been stopped. */
  async recovers(records: number): Promise<void> {
    const before = [...this.countByProducer];
    await this.until("has sent records with every producer", () =>
      before.every(([producer, count]) => this.countByProducer.get(producer)! >= count + records),
    );
    await this.catchesUp();
  }

  /** Waits until every group has the records that have been acknowledged so far. */
  private async catchesUp(): Promise<void> {
    const acknowledged = [...this.acknowledged];
    const missingIn = (group: string) => acknowledged.filter((number) => !this.consumed.get(group)!.has(number));
    const isComplete = (group: string) => missingIn(group).length === 0;
    try {
      await this.until("has consumed all records", () => [...this.consumed.keys()].every(isComplete));
    } catch (cause) {
      if (this.program.exit !== undefined) throw cause;
      // A new group shows whether the log lacks the records, or a consumer has skipped them.
      const control = `control-${randomUUID()}`;
      await this.consume(bootstrapOf([this.site.gateway]), control);
      await this.until("has read the topic again", () => isComplete(control)).catch(() => undefined);
      const lines = [...this.consumed.keys()].map((group) => {
        const missing = missingIn(group);
        return `group ${group} lacks ${missing.length} acknowledged records: ${missing.slice(0, 20).join(", ")}`;
      });
      throw new Error(lines.join("\n"), { cause });
    }
  }

  private async run(...words: (string | number)[]): Promise<void> {
    this.unfinished++;
    this.program.child.stdin!.write(`${words.join(" ")}\n`);
    await this.until(`has executed ${words[0]}`, () => this.unfinished === 0);
  }

  private async until(what: string, condition: () => boolean): Promise<void> {
    const text = () =>
      `${this.library} ${what}:\n${this.errors.slice(0, 5).join("\n")}\n${this.program.output.slice(-3_000)}`;
    await until(text, () => condition() || this.program.exit, { ...PATIENCE, intervalMs: 100 });
    if (this.program.exit !== undefined) throw new Error(`the process ended before ${text()}`);
  }

  private onEvent([event, ...words]: string[]): void {
    if (event === "done") this.unfinished--;
    else if (event === "acknowledged") {
      const [number, producer] = words as [string, string];
      this.acknowledged.add(number);
      this.countByProducer.set(producer, (this.countByProducer.get(producer) ?? 0) + 1);
    } else if (event === "error") this.errors.push(`${this.library}: ${words.join(" ")}`);
    else if (event === "unauthenticated") this.authenticationErrors.push(words.join(" "));
    else if (event === "consumed") {
      const [group, number, traceparent = ""] = words;
      this.consumed.get(group!)!.add(number!);
      const [, traceId, , flags = "0"] = traceparent.split("-");
      if (parseInt(flags, 16) & 1) this.sampled.add(traceId!);
    }
  }
}
