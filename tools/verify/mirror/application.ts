// A process with a third-party client. Its arguments are a user and a password, and then the name, the bootstrap servers and the
// CA file of each side. It reads commands and prints events, one in each line, with tabs between the words.
//
//   produce SIDE TOPIC                      sends CLIENT-0, CLIENT-1, … with idempotence, until it is stopped
//   consume SIDE TOPIC GROUP                consumes and commits, until it is stopped
//   read SIDE TOPIC ISOLATION GROUP COUNT   reads the topic from its start
//   stop SIDE COMMAND
//
// Only Java has these:
//   write SIDE TOPIC CODEC                  sends three batches to each partition
//   transact SIDE TOPIC                     aborts and commits transactions, until it is stopped
//   hold SIDE TOPIC                         leaves a transaction open, until it is stopped
//   count SIDE ID GUARANTEE DIRECTORY       runs Kafka Streams, until "stop SIDE ID"
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import { Program, until } from "../../support/cluster";

export type SideName = "kafka" | "moldau";
export type Isolation = "read_uncommitted" | "read_committed";
type Task = "produce" | "consume" | "transact" | "hold";

export interface SeenRecord {
  readonly side: SideName;
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
  /** Only of acknowledgements. */
  readonly latencyMs: number;
}

/** The same text for the same record on both sides, in the order of partitions and offsets. */
export function linesOf(records: readonly SeenRecord[]): string[] {
  return records
    .toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
    .map(({ partition, offset, value }) => `${partition}@${offset} ${value}`);
}

/** Shows the steps with `--verbose`. */
export function trace(step: string): void {
  if (process.argv.includes("--verbose")) console.log(`${process.uptime().toFixed(1).padStart(7)} s  ${step}`);
}

export class Application {
  readonly acknowledged: SeenRecord[] = [];
  readonly consumed: SeenRecord[] = [];
  private readonly read: SeenRecord[] = [];
  private readonly errors: string[] = [];
  private readonly program: Program;
  private unfinished = 0;

  constructor(
    readonly name: string,
    [command, ...args]: readonly string[],
  ) {
    this.program = new Program(spawn(command!, args));
    createInterface({ input: this.program.child.stdout! }).on("line", (line) => this.onEvent(line.split("\t")));
  }

  private onEvent([event, ...words]: string[]): void {
    if (event === "done") this.unfinished--;
    else if (event === "error") this.errors.push(words.join(" "));
    else if (event === "acknowledged" || event === "consumed" || event === "read") {
      const [side, partition, offset, value, latencyMs] = words as [SideName, string, string, string, string?];
      this[event].push({ side, partition: +partition, offset: +offset, value, latencyMs: Number(latencyMs) });
    }
  }

  /** @throws as soon as the client reports an error to its application, or exits */
  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    const holds = () => {
      const failure = this.errors[0] ?? this.program.exit;
      if (failure === undefined) return condition();
      throw new Error(`${this.name} failed (${failure}):\n${this.program.output.slice(-3000)}`);
    };
    await until(`${this.name} ${what}`, holds, { timeoutMs: 120_000 });
  }

  async run(command: Task | "count" | "write" | "read" | "stop", side: SideName, ...rest: string[]): Promise<void> {
    const words = [command, side, ...rest];
    trace(`${this.name}: ${words.join(" ")}`);
    this.unfinished++;
    this.program.child.stdin!.write(`${words.join("\t")}\n`);
    await this.until(`has executed "${words.join(" ")}"`, () => this.unfinished === 0);
  }

  stop(task: Task, side: SideName): Promise<void> {
    return this.run("stop", side, task);
  }

  /** Waits for further acknowledged or consumed records from this side. */
  async progresses(kind: "acknowledged" | "consumed", side: SideName): Promise<void> {
    const count = () => this[kind].filter((record) => record.side === side).length;
    const wanted = count() + 10;
    await this.until(`has further ${kind} records at ${side}`, () => count() >= wanted);
  }

  /** Only kafkajs needs `count`. */
  async readAll(side: SideName, topic: string, isolation: Isolation, count = 0): Promise<SeenRecord[]> {
    await this.run("read", side, topic, isolation, `reader-${randomUUID()}`, `${count}`);
    return this.read.splice(0);
  }

  async end(): Promise<void> {
    await this.program.stop("SIGKILL");
  }
}
