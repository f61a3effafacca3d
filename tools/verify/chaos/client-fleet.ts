// Starts, kills and restarts the client processes of a run.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync } from "node:fs";
import { join } from "node:path";
import type { SeededRandom } from "@moldau/base";
import { holdsWithin } from "@moldau/e2e-support";
import type { ClientKind, ClientProgress, ClientTask, FromClient, ToClient, TopicPlan } from "./clients";
import { delay } from "./cluster/machine";
import { shuffle } from "./cluster/random";
import type { RunSlot } from "./cluster/slot";

export interface FleetOptions {
  directory: string;
  program: string;
  /** A Python with confluent-kafka; required for clients of librdkafka. */
  python?: string;
  slot: RunSlot;
  bootstrap: readonly string[];
  topics: readonly TopicPlan[];
  originMs: number;
  /** Operations a second of all clients together. */
  rate: number;
  group: string;
  /** How often members of groups commit; by default once a second. */
  commitEveryMs?: number;
  librdkafkaSettings?: ClientTask["librdkafkaSettings"];
  flushesBeforeOffsets?: ClientTask["flushesBeforeOffsets"];
  transactions: boolean;
  say(line: string): void;
}

interface Client {
  kind: ClientKind;
  name: string;
  life: number;
  child: ChildProcess | undefined;
  progress: ClientProgress;
  /** The last process ended with status 0. */
  finished: boolean;
  /** Positions that the current or last process of a consumer reported. */
  positions: Record<string, number>;
}

/** Prefixes of client names. */
const letters: Record<ClientKind, string> = {
  producer: "p",
  "assign-consumer": "c",
  "group-consumer": "g",
  "next-group-consumer": "n",
  "share-consumer": "s",
  "share-worker": "w",
  auditor: "a",
  administrator: "m",
  "final-reader": "r",
  prober: "b",
  "rdkafka-producer": "rp",
  "rdkafka-consumer": "rc",
  "rdkafka-committed-consumer": "rr",
  "rdkafka-transactor": "rt",
  "rdkafka-transformer": "rx",
};

const noProgress = (): ClientProgress => ({
  type: "progress",
  acked: 0,
  unknown: 0,
  polled: 0,
  committed: 0,
  transactions: 0,
  lag: 0,
});
const restartDelayMs = 1_000;
/** Share of the operations that are sends; the rest is the work of consumers. */
const sendShare = 0.6;

export class ClientFleet {
  private readonly clients: Client[] = [];
  /** Totals of processes that have ended. */
  private readonly done = noProgress();
  private stopping = false;
  private readonly probed = new Map<number, (endMs: readonly number[]) => void>();
  private nextProbe = 1;

  constructor(private readonly options: FleetOptions) {
    for (const path of [this.historyDirectory, this.metadataDirectory, this.fencesDirectory])
      mkdirSync(path, { recursive: true });
  }

  get historyDirectory(): string {
    return join(this.options.directory, "history");
  }

  get metadataDirectory(): string {
    return join(this.options.directory, "metadata");
  }

  private get fencesDirectory(): string {
    return join(this.options.directory, "fences");
  }

  start(kinds: Partial<Record<ClientKind, number>>): void {
    const producers =
      (kinds.producer ?? 0) +
      (kinds.prober ?? 0) +
      (kinds["rdkafka-producer"] ?? 0) +
      (kinds["rdkafka-transactor"] ?? 0);
    for (const [kind, count] of Object.entries(kinds) as [ClientKind, number][]) {
      for (let i = 1; i <= count; i++) {
        const client: Client = {
          kind,
          name: `${letters[kind]}${i}`,
          life: 0,
          child: undefined,
          progress: noProgress(),
          finished: false,
          positions: {},
        };
        this.clients.push(client);
        this.launch(client, producers);
      }
    }
  }

  /** Random clients to kill or pause; never the auditor, whose reads the verdict needs. */
  pick(random: SeededRandom, count: number): string[] {
    const crashable = this.clients.filter(({ kind, child }) => child !== undefined && kind !== "auditor");
    return shuffle(random, crashable)
      .slice(0, count)
      .map(({ name }) => name);
  }

  crash(name: string): void {
    this.clients.find((client) => client.name === name)?.child?.kill("SIGKILL");
  }

  pause(name: string): void {
    this.clients.find((client) => client.name === name)?.child?.kill("SIGSTOP");
  }

  resumeAll(): void {
    for (const { child } of this.clients) child?.kill("SIGCONT");
  }

  totals(): ClientProgress {
    const total = { ...this.done };
    for (const { progress, kind } of this.clients) {
      total.acked += progress.acked;
      total.unknown += progress.unknown;
      total.polled += progress.polled;
      total.committed += progress.committed;
      total.transactions += progress.transactions;
      if (kind !== "final-reader") total.lag += progress.lag;
    }
    return total;
  }

  /** Asks clients of these kinds to finish; kills those that take longer than `timeoutMs` and returns their names. */
  async stop(kinds: readonly ClientKind[], timeoutMs: number): Promise<string[]> {
    if (kinds.includes("producer")) this.stopping = true;
    const ending = this.clients.filter(({ kind }) => kinds.includes(kind));
    for (const { child } of ending) {
      child?.kill("SIGCONT");
      child?.send({ type: "stop" } satisfies ToClient, () => undefined);
    }
    await holdsWithin(() => ending.every(({ child }) => child === undefined), timeoutMs);
    const late = ending.filter(({ child }) => child !== undefined);
    for (const { child } of late) child!.kill("SIGKILL");
    return late.map(({ name }) => name);
  }

  /** Whether all clients of a kind have finished their task. */
  hasFinished(kind: ClientKind): boolean {
    return this.clients.every((client) => client.kind !== kind || client.finished);
  }

  /**
   * Describes the consumers that have not reached the ends that the final reader found. For a partition of the group it is
   * enough that one member has.
   */
  behind(): string[] {
    const reader = this.clients.find(({ kind }) => kind === "final-reader")?.progress;
    const missing = (
      name: string,
      positions: readonly Record<string, number>[],
      ends: Record<string, number> | undefined,
    ) =>
      Object.entries(ends ?? {})
        .filter(([partition, end]) => positions.every((at) => (at[partition] ?? -1) < end))
        .map(([partition, end]) => {
          const reached = Math.max(...positions.map((at) => at[partition] ?? -1));
          return `${name} is at ${reached} of ${end} in ${partition}`;
        });
    const of = (kind: ClientKind) => this.clients.filter((client) => client.kind === kind);
    const group = (name: string, kind: ClientKind) => {
      const members = of(kind).map(({ positions }) => positions);
      return members.length > 0 ? missing(name, members, reader?.ends) : [];
    };
    return [
      ...[...of("assign-consumer"), ...of("rdkafka-consumer")].flatMap(({ name, positions }) =>
        missing(name, [positions], reader?.ends),
      ),
      ...of("rdkafka-committed-consumer").flatMap(({ name, positions }) =>
        missing(name, [positions], reader?.committedEnds),
      ),
      ...group("the group", "group-consumer"),
      ...group("the group with the protocol of KIP-848", "next-group-consumer"),
    ];
  }

  /** Makes the prober send a record to each partition; returns the times of those acknowledgements that arrived. */
  async probe(partitions: readonly number[], timeoutMs: number): Promise<readonly number[]> {
    const prober = this.clients.find(({ kind }) => kind === "prober")?.child;
    if (prober === undefined) throw new Error("there is no prober");
    const id = this.nextProbe++;
    const answered = new Promise<readonly number[]>((resolve) => this.probed.set(id, resolve));
    prober.send({ type: "probe", id, partitions } satisfies ToClient);
    const answers = await Promise.race([answered, delay(timeoutMs).then(() => [])]);
    this.probed.delete(id);
    return answers;
  }

  killAll(): void {
    this.stopping = true;
    for (const { child } of this.clients) child?.kill("SIGKILL");
  }

  private launch(client: Client, producers: number): void {
    const { options } = this;
    const process_ = `${client.name}.${client.life++}`;
    const task: ClientTask = {
      kind: client.kind,
      process: process_,
      bootstrap: options.bootstrap,
      topics: options.topics,
      historyFile: join(this.historyDirectory, `${process_}.jsonl`),
      metadataFile: join(this.metadataDirectory, `${process_}.jsonl`),
      originMs: options.originMs,
      rate: (options.rate * sendShare) / Math.max(1, producers),
      group: client.kind === "next-group-consumer" ? `${options.group}-next` : options.group,
      commitEveryMs: options.commitEveryMs ?? 1_000,
      librdkafkaSettings: options.librdkafkaSettings ?? {},
      flushesBeforeOffsets: options.flushesBeforeOffsets ?? false,
      transactions: options.transactions,
      fencesDirectory: this.fencesDirectory,
    };
    const log = openSync(join(options.directory, "log", `client-${client.name}.log`), "a");
    const [command, ...args] = client.kind.startsWith("rdkafka-")
      ? [options.python!, join(__dirname, "drivers/librdkafka_worker.py")]
      : [process.execPath, "--enable-source-maps", options.program];
    const child = spawn(command, [...args, JSON.stringify(task)], {
      stdio: ["ignore", log, log, "ipc"],
      detached: true,
    });
    closeSync(log);
    client.child = child;
    client.progress = noProgress();
    client.positions = {};
    if (child.pid !== undefined) options.slot.noteProcess(child.pid);
    child.on("message", (message: FromClient) => {
      if (message.type === "progress") {
        client.progress = message;
        if (message.positions !== undefined) client.positions = message.positions;
      } else this.probed.get(message.id)?.(message.endMs);
    });
    child.on("exit", (code, signal) => {
      client.child = undefined;
      client.finished = code === 0;
      for (const key of ["acked", "unknown", "polled", "committed", "transactions"] as const) {
        this.done[key] += client.progress[key];
      }
      // `behind` needs the ends after the final reader has ended.
      const { ends, committedEnds } = client.progress;
      client.progress = { ...noProgress(), ends, committedEnds };
      if (this.stopping || code === 0) return;
      if (signal === null)
        options.say(`client ${process_} ended with status ${code}; see log/client-${client.name}.log`);
      void delay(restartDelayMs).then(() => {
        if (!this.stopping && client.child === undefined) this.launch(client, producers);
      });
    });
  }
}
