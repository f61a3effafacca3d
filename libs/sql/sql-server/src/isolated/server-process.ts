import { randomBytes } from "node:crypto";
import { Agent } from "node:http";
import type { Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Log, RecordSpans } from "@moldau/services-kit";
import { startProcess } from "@moldau/threads";
import { HEARTBEAT_MS, type HostMessage, type ServerMessage } from "./messages";

export interface ProcessOptions extends Pick<HostMessage & { kind: "start" }, "options" | "probation"> {
  readonly memoryMb: number;
  /** The setting that raises `memoryMb`, for messages. */
  readonly memorySetting: string;
  readonly log: Log;
  readonly tracing?: RecordSpans | undefined;
  onWork(hasWork: boolean): void;
}

/** Why a process has ended. `reason` is a clause without a full stop. */
export class ProcessEnd extends Error {
  constructor(
    readonly reason: string,
    /** False if the server has reported an error itself, or was asked to stop. */
    readonly isCrash: boolean,
  ) {
    super(reason);
  }
}

const PROGRAM = { bundle: "sql-process", source: join(__dirname, "main.ts") };
const MB = 1024 * 1024;
/** Counted in heartbeats instead of time, so that a suspended machine is not mistaken for a blocked server. */
const MISSED_HEARTBEATS_MAX = 60;
const STOP_MS = 10_000;
/** Compiled code, the young generation, and the buffers of an idle server. */
const BASE_MB = 256;
const FATAL_REPORT = /^(?:<--- Last few GCs|FATAL ERROR|# Fatal)/;

/**
 * One run of the SQL server's child process, as its parent sees it. It is killed if it misses its heartbeats or uses too much
 * memory.
 */
export class ServerProcess {
  /** Proves to the process that a request on its loopback port was relayed by its parent. */
  readonly secret = randomBytes(24).toString("hex");
  readonly agent = new Agent({ keepAlive: true, maxFreeSockets: 64 });
  /** Rejects with a `ProcessEnd`. */
  readonly ready: Promise<ServerMessage & { kind: "ready" }>;
  readonly ended: Promise<ProcessEnd>;
  /** The persistent query that the process is starting on its own after repeated crashes. The next crash is blamed on it. */
  trial: string | undefined;
  private readonly child: ReturnType<typeof startProcess>;
  private end: ProcessEnd | undefined;
  private missedHeartbeats = 0;

  constructor(private readonly settings: ProcessOptions) {
    const { options, probation, memoryMb } = settings;
    const child = (this.child = startProcess(PROGRAM, { heapMb: memoryMb }));
    const kill = (): void => void child.kill("SIGKILL");
    const watching = setInterval(() => this.checkHeartbeat(), HEARTBEAT_MS).unref();
    process.once("exit", kill);
    this.ended = new Promise((resolve) => {
      child.on("error", ({ message }) => (this.end ??= new ProcessEnd(`its process has failed: ${message}`, false)));
      child.once("close", (status, signal) => {
        clearInterval(watching);
        process.off("exit", kill);
        this.agent.destroy();
        const how = signal === null ? `has exited with status ${status}` : `was ended by ${signal}`;
        resolve(this.end ?? new ProcessEnd(`its process ${how}`, status !== 0));
      });
    });
    this.ready = new Promise((resolve, reject) => {
      child.on("message", (message: ServerMessage) =>
        message.kind === "ready" ? resolve(message) : this.receive(message),
      );
      void this.ended.then(reject);
    });
    this.readErrors();
    this.send({ kind: "start", options, probation, secret: this.secret });
  }

  /** Lets the server commit its work. */
  async stop(): Promise<void> {
    this.end ??= new ProcessEnd("it was asked to stop", false);
    this.send({ kind: "stop" });
    const late = setTimeout(() => this.child.kill("SIGKILL"), STOP_MS);
    await this.ended;
    clearTimeout(late);
  }

  /** Passes the connection of a PostgreSQL client to the process, which must be ready. */
  adopt(socket: Socket): Promise<void> {
    const message: HostMessage = { kind: "connection" };
    return new Promise((resolve, reject) =>
      this.child.send(message, socket, (error) => (error ? reject(error) : resolve())),
    );
  }

  private send(message: HostMessage): void {
    // `ended` reports a process that is gone.
    if (this.child.connected) this.child.send(message, () => undefined);
  }

  private receive(message: Exclude<ServerMessage, { kind: "ready" }>): void {
    switch (message.kind) {
      case "alive":
        this.missedHeartbeats = 0;
        this.send({ kind: "watch", isWatched: this.settings.tracing?.isWatched ?? false });
        // V8's limit does not cover buffers.
        if (message.anonymousBytes > (2 * this.settings.memoryMb + BASE_MB) * MB) this.kill(this.outOfMemory);
        return;
      case "log":
        return this.settings.log(...message.entry);
      case "span":
        return this.settings.tracing?.add(message.span);
      case "work":
        return this.settings.onWork(message.hasWork);
      case "trial":
        this.trial = message.queryId;
        return;
      case "failed":
        this.end ??= new ProcessEnd(message.message, false);
    }
  }

  private get outOfMemory(): string {
    return `it needed more than ${this.settings.memoryMb} MiB of memory (${this.settings.memorySetting})`;
  }

  private checkHeartbeat(): void {
    if (++this.missedHeartbeats < MISSED_HEARTBEATS_MAX) return;
    this.kill(`it was blocked for ${(MISSED_HEARTBEATS_MAX * HEARTBEAT_MS) / 1000} s`);
  }

  private kill(reason: string): void {
    this.end ??= new ProcessEnd(reason, true);
    this.child.kill("SIGKILL");
  }

  /** The report of a fatal error of V8 has dozens of lines, which do not help an operator. */
  private readErrors(): void {
    if (!this.child.stderr) return;
    let isFatal = false;
    createInterface({ input: this.child.stderr }).on("line", (line) => {
      isFatal ||= FATAL_REPORT.test(line);
      if (isFatal && line.includes("out of memory")) this.kill(this.outOfMemory);
      if (line.trim() !== "") this.settings.log(isFatal ? "debug" : "warn", line);
    });
  }
}
