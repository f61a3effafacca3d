import { formatProperties } from "@moldau/base";
import { type ChildProcess, spawn } from "node:child_process";
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withoutSettings } from "@moldau/config";
import type { KnownNode, ProcessReport, ReportPart } from "@moldau/console-api";
import {
  type FromChild,
  type FromParent,
  heapOptions,
  mergeMetrics,
  type NodePlan,
  type RoleName,
  UsageError,
  within,
} from "@moldau/host";
import type { FinishedSpan, SpanQuery } from "@moldau/telemetry";

export interface SupervisorOptions {
  plans: readonly NodePlan[];
  dataDir: string;
  restart: "always" | "never";
  /** Processes that still run this long after the beginning of a stop, or after its last progress, are killed. */
  stopMs: number;
  onStopProgress(): void;
  /** Path of the program for a role. */
  programOf(role: RoleName): string;
  /** Prints a message about a child process. */
  say(line: string): void;
}

/**
 * started -> stopped by the supervisor, or started -> dead -> (one second) -> started. A child that rejects its configuration or
 * data is not restarted.
 */
type ChildState = "started" | "dead" | "stopped";

interface Child {
  plan: NodePlan;
  name: string;
  process?: ChildProcess;
  state: ChildState;
  /** The pending status requests, by request id. */
  waiting: Map<number, PendingStatus>;
  /** The pending requests for traces, reports and nodes, by request id. */
  asked: Map<number, (answer: FromChild) => void>;
  restartTimer?: NodeJS.Timeout;
}

/** A status request without a response yet. */
interface PendingStatus {
  answer(status: ChildStatus): void;
  /** Parts of its metrics received so far. */
  metrics: string[];
}

type ChildStatus = { notReady: string[]; addresses: string[]; warnings?: string[]; metrics: string };

/** The exit status of a child that rejects its configuration or data. */
const EXIT_REFUSED = 2;
const restartDelayMs = 1_000;
const statusTimeoutMs = 2_000;
const metricsTimeoutMs = 20_000;
const stopOrder: readonly RoleName[] = ["gateway", "coordinator", "broker", "controller"];

/**
 * Runs each node of `moldau up --split` as a separate operating-system process, and restarts those that die. It asks them for
 * their status, metrics and traces over Node's IPC channel.
 */
export class Supervisor {
  private readonly children: Child[];
  private nextStatusId = 1;
  private stopDeadlineMs = 0;
  private stopping = false;
  private readonly refusal = Promise.withResolvers<never>();
  /** Rejects when a child rejects its configuration or data (exit status 2), since a restart would not help. */
  readonly refused: Promise<never> = this.refusal.promise;

  constructor(private readonly options: SupervisorOptions) {
    this.refused.catch(() => undefined);
    this.children = options.plans.map((plan) => ({
      plan,
      name: `${plan.role}-${plan.nodeId}`,
      state: "dead",
      waiting: new Map(),
      asked: new Map(),
    }));
  }

  start(): void {
    for (const folder of ["run", "log"]) mkdirSync(join(this.options.dataDir, folder), { recursive: true });
    for (const child of this.children) this.launch(child);
  }

  private launch(child: Child): void {
    const { dataDir } = this.options;
    const config = join(dataDir, "run", `${child.name}.properties`);
    const log = this.logFile(child);
    const settings = new Map(child.plan.config).set("moldau.log.file", log);
    // The file may contain passwords of key stores, so it is recreated with access for its owner only.
    rmSync(config, { force: true });
    writeFileSync(config, formatProperties(settings), { mode: 0o600 });
    // The heaps of brokers and coordinators grow with their data; the other roles need little.
    const heap = heapOptions(
      this.children.filter(({ plan }) => plan.role === "broker" || plan.role === "coordinator").length,
    );
    // In its own process group, Ctrl-C does not reach the child: the supervisor stops the roles in order.
    const args = [...heap, this.options.programOf(child.plan.role), "--config", config, "--shared-config"];
    const started = spawn(process.execPath, args, {
      stdio: ["ignore", "pipe", "pipe", "ipc"],
      detached: true,
      env: withoutSettings(process.env),
    });
    // Children write their own log files. This handles rare output such as a crash message of V8; the file is opened each time,
    // because the child may have rotated it.
    for (const output of [started.stdout, started.stderr]) {
      output?.on("data", (text: Buffer) => {
        try {
          appendFileSync(log, text);
        } catch {
          this.options.say(`${child.name}: ${text.toString().trimEnd()}`);
        }
      });
    }
    child.process = started;
    child.state = "started";
    if (started.pid !== undefined) writeFileSync(this.pidFile(child), `${started.pid}\n`);
    let reason = "";
    started.on("message", (message: FromChild) => {
      if (message.type === "failed") reason = message.message;
      else if (message.type === "stopAdvances") this.extendStop();
      else if (message.type === "metrics") child.waiting.get(message.id)?.metrics.push(message.text);
      else if (message.type === "status") child.waiting.get(message.id)?.answer(message);
      else child.asked.get(message.id)?.(message);
    });
    started.on("error", (error) => (reason = error.message));
    started.on("exit", (code, signal) => this.onExit(child, code, signal, reason));
  }

  private onExit(child: Child, code: number | null, signal: NodeJS.Signals | null, reason: string): void {
    for (const waiting of child.waiting.values())
      waiting.answer({ notReady: [`${child.name}: not running`], addresses: [], metrics: "" });
    child.waiting.clear();
    rmSync(this.pidFile(child), { force: true });
    child.state = "dead";
    if (this.stopping) {
      child.state = "stopped";
      return;
    }
    const how = signal ? `was terminated by ${signal}` : `exited with status ${code}`;
    const log = this.logFile(child);
    if (code === EXIT_REFUSED) {
      this.refusal.reject(new UsageError(reason || `${child.name} ${how}; see ${log}`));
      return;
    }
    if (this.options.restart === "never") {
      this.options.say(
        `${child.name} ${how}${reason ? `: ${reason}` : ""}; not restarted (--restart never); see ${log}`,
      );
      return;
    }
    this.options.say(`${child.name} ${how}${reason ? `: ${reason}` : ""}; restarting it in one second; see ${log}`);
    child.restartTimer = setTimeout(() => {
      if (!this.stopping) this.launch(child);
    }, restartDelayMs);
  }

  /** Asks every process to reopen its log file. */
  reopenLogs(): void {
    for (const child of this.children) {
      if (child.process?.connected) child.process.send({ type: "reopenLog" } satisfies FromParent, () => undefined);
    }
  }

  private logFile(child: Child): string {
    return join(this.options.dataDir, "log", `${child.name}.log`);
  }

  private pidFile(child: Child): string {
    return join(this.options.dataDir, "run", `${child.name}.pid`);
  }

  private async statusOf(child: Child, { metrics } = { metrics: false }): Promise<ChildStatus> {
    if (child.state !== "started" || !child.process?.connected) {
      return { notReady: [`${child.name}: not running`], addresses: [], metrics: "" };
    }
    const id = this.nextStatusId++;
    const parts: string[] = [];
    const responded = new Promise<ChildStatus>((resolve) =>
      child.waiting.set(id, {
        metrics: parts,
        answer: (status) => resolve({ ...status, metrics: parts.join("") + status.metrics }),
      }),
    );
    child.process.send({ type: "status", id, metrics } satisfies FromParent, () => undefined);
    const silent = { notReady: [`${child.name}: no response`], addresses: [], metrics: "" };
    const status = await within(metrics ? metricsTimeoutMs : statusTimeoutMs, responded, silent);
    child.waiting.delete(id);
    return status;
  }

  /** The reasons why clients cannot be served yet; empty when the cluster is ready. */
  async notReady(): Promise<string[]> {
    return (await Promise.all(this.children.map((child) => this.statusOf(child)))).flatMap((status) => status.notReady);
  }

  /** Client addresses of the gateways, in order of their node ids. */
  async bootstrap(): Promise<string[]> {
    return (await Promise.all(this.children.map((child) => this.statusOf(child)))).flatMap(
      (status) => status.addresses,
    );
  }

  /** The warnings of all processes about overridden settings, each once. */
  async settingWarnings(): Promise<string[]> {
    const statuses = await Promise.all(this.children.map((child) => this.statusOf(child)));
    return [...new Set(statuses.flatMap((status) => status.warnings ?? []))];
  }

  async metrics(): Promise<string> {
    const texts = await Promise.all(
      this.children.map(async (child) => ({
        role: child.plan.role,
        nodeId: child.plan.nodeId,
        text: (await this.statusOf(child, { metrics: true })).metrics,
      })),
    );
    return mergeMetrics(texts);
  }

  /** The last spans of all processes. */
  async traces(query: SpanQuery): Promise<FinishedSpan[]> {
    const request = { type: "traces", id: this.nextStatusId++, query } as const;
    const responses = await Promise.all(this.children.map((child) => this.sendRequest(child, request, query.sampleMs)));
    return responses.flatMap((answer) => answer?.spans ?? []);
  }

  /** The reports of all processes that answer. */
  async reports(part: ReportPart): Promise<ProcessReport[]> {
    const request = { type: "report", id: this.nextStatusId++, part } as const;
    const responses = await Promise.all(this.children.map((child) => this.sendRequest(child, request)));
    return responses.flatMap((answer) => answer?.report ?? []);
  }

  /**
   * The nodes of the cluster, from the first process that knows them. Controllers come last: they would need a request of their
   * own.
   */
  async nodes(): Promise<KnownNode[]> {
    for (const child of this.children.toReversed()) {
      const answer = await this.sendRequest(child, { type: "nodes", id: this.nextStatusId++ });
      if (answer?.nodes.some(({ listeners }) => listeners.length > 0)) return answer.nodes;
    }
    return [];
  }

  /** Returns undefined if the child does not run, or does not answer in time. */
  private async sendRequest<Type extends "traces" | "report" | "nodes">(
    child: Child,
    request: FromParent & { type: Type; id: number },
    workMs = 0,
  ): Promise<Extract<FromChild, { type: Type }> | undefined> {
    if (child.state !== "started" || !child.process?.connected) return undefined;
    const responded = new Promise<FromChild>((resolve) => child.asked.set(request.id, resolve));
    child.process.send(request, () => undefined);
    const answer = await within(workMs + statusTimeoutMs, responded, undefined);
    child.asked.delete(request.id);
    return answer as Extract<FromChild, { type: Type }> | undefined;
  }

  /** Stops role by role, gateways first and controllers last; processes that do not stop in time are killed. */
  async stop(): Promise<void> {
    this.stopping = true;
    this.extendStop();
    for (const child of this.children) clearTimeout(child.restartTimer);
    for (const role of stopOrder) {
      const group = this.children.filter((child) => child.plan.role === role && child.state === "started");
      await Promise.all(group.map((child) => this.stopChild(child)));
    }
  }

  private extendStop(): void {
    this.stopDeadlineMs = Date.now() + this.options.stopMs;
    this.options.onStopProgress();
  }

  private async stopChild(child: Child): Promise<void> {
    const running = child.process!;
    const ended = new Promise<void>((resolve) => running.once("exit", () => resolve()));
    if (running.exitCode !== null || running.signalCode !== null) return;
    running.kill("SIGTERM");
    // A process paused with SIGSTOP would not react to SIGTERM.
    running.kill("SIGCONT");
    do {
      if ((await within(Math.max(500, this.stopDeadlineMs - Date.now()), ended, "late")) !== "late") return;
    } while (Date.now() < this.stopDeadlineMs);
    this.options.say(`${child.name} did not stop in time and was killed`);
    running.kill("SIGKILL");
    await ended;
  }
}
