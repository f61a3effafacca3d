/**
 * Reports a *workload*, such as a queue or a Streams application, to a Moldau cluster, which stores it in its metadata for
 * health checks. The *declaration* describes the workload, and an *incident* is a problem, such as lost data, that stays
 * open until it is resolved. Changes are queued and sent in the background, one at a time. A timer retries those that fail,
 * and repeats the declaration.
 */
import { WORKLOAD_LIMITS, type WorkloadChange, type WorkloadDeclaration } from "@moldau/extensions";
import { within } from "@moldau/timers";
import { changeWorkload } from "./admin/pipeline";
import type { ClientOptions, WorkloadReporter, WorkloadReporterOptions } from "./api";
import { KafkaClientError } from "./client-error";
import { Cluster } from "./cluster";
import { readOptions } from "./options";

const REQUEST_MS = 5_000;
/** The clean stop of one instance marks the workload as stopped, so the others keep declaring that it runs. */
const REPEAT_MS = 10_000;
/** A cluster that is down must not delay a stop for long. */
const STOP_MS = 2_000;
const DECLARATION = Symbol("declaration");

/** The reporters with the same client options, such as those of one runtime's topologies, share a connection. */
const connections = new WeakMap<ClientOptions, { readonly cluster: Cluster; users: number }>();

/**
 * Creates a reporter, which connects with the first change. It does not share the connections of other clients, because a
 * change waits for the controller.
 */
export function createWorkloadReporter(options: WorkloadReporterOptions): WorkloadReporter {
  return new Reporter(options);
}

class Reporter implements WorkloadReporter {
  /**
   * The changes that wait to be sent. A later change with the same map key replaces an earlier one. The key is
   * `DECLARATION`, an incident's key, or, with `ifChanged`, its key and message.
   */
  private readonly unsent = new Map<string | symbol, WorkloadChange>();
  private declaration: WorkloadDeclaration | undefined;
  private cluster: Cluster | undefined;
  private sending: Promise<void> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private closing: Promise<void> | undefined;
  /** The cluster has not stored the last change, so only the timer tries again. */
  private isBackingOff = false;
  /** Another attempt would fail as the last one has. */
  private isRejected = false;
  private lastProblem = "";

  constructor(private readonly options: WorkloadReporterOptions) {}

  declare(declaration: WorkloadDeclaration, { ifAbsent = false } = {}): void {
    this.declaration = declaration;
    this.add(DECLARATION, {
      action: "declare",
      workload: this.options.workload,
      declaration,
      target: "running",
      ifAbsent,
    });
  }

  openIncident(...[given, options]: Parameters<WorkloadReporter["openIncident"]>): void {
    const key = truncate(given.key);
    const message = truncate(given.message);
    const repair = truncate(given.repair);
    const slot = options?.ifChanged ? JSON.stringify([key, message]) : key;
    if (this.unsent.get(key)?.action === "resolve") this.unsent.delete(key);
    const waitingKeys = [...this.unsent.values()].flatMap((each) =>
      each.action === "open-incident" ? each.incident.key : [],
    );
    const ownCount = waitingKeys.filter((each) => each === key).length;
    // The queue keeps no more incidents, and no more messages of one incident, than the cluster would store.
    const isFull =
      ownCount > 0 ? ownCount >= WORKLOAD_LIMITS.causes : new Set(waitingKeys).size > WORKLOAD_LIMITS.incidents;
    if (isFull || this.unsent.has(slot)) return;
    const incident = { key, message, repair, topics: given.topics, atMs: Date.now() };
    this.add(slot, {
      action: "open-incident",
      workload: this.options.workload,
      incident,
      ifChanged: options?.ifChanged,
    });
  }

  resolveIncident(key: string): void {
    for (const [slot, change] of this.unsent)
      if (change.action === "open-incident" && change.incident.key === truncate(key)) this.unsent.delete(slot);
    this.add(truncate(key), { action: "resolve", workload: this.options.workload, key: truncate(key) });
  }

  async flush(): Promise<void> {
    if (this.hasUnsentIncidents && !this.isBackingOff) await this.sentWithin(REQUEST_MS);
  }

  get isBehind(): boolean {
    return this.hasUnsentIncidents && !this.isRejected;
  }

  close({ isClean }: { isClean: boolean }): Promise<void> {
    return (this.closing ??= this.stop(isClean));
  }

  private get hasUnsentIncidents(): boolean {
    const declarations = this.unsent.has(DECLARATION) ? 1 : 0;
    return this.unsent.size > declarations;
  }

  private async stop(isClean: boolean): Promise<void> {
    const { declaration, options } = this;
    if (isClean && declaration) this.add(DECLARATION, { action: "stop", workload: options.workload });
    clearInterval(this.timer);
    this.send();
    await this.sentWithin(this.hasUnsentIncidents ? REQUEST_MS : STOP_MS);
    this.unsent.clear();
    if (this.cluster) await disconnect(options.client);
  }

  private async sentWithin(ms: number): Promise<void> {
    if (this.sending) await within(ms, this.sending, undefined);
  }

  private add(key: string | symbol, change: WorkloadChange): void {
    if (this.closing) return;
    this.unsent.set(key, change);
    this.timer ??= setInterval(() => this.repeat(), REPEAT_MS).unref();
    if (!this.isBackingOff) this.send();
  }

  private repeat(): void {
    const { declaration, unsent } = this;
    const { workload } = this.options;
    if (declaration && !unsent.has(DECLARATION))
      unsent.set(DECLARATION, { action: "declare", workload, declaration, target: "running", ifAbsent: true });
    this.send();
  }

  private send(): void {
    if (this.unsent.size > 0) this.sending ??= this.sendAll();
  }

  private async sendAll(): Promise<void> {
    do {
      const [key, change] = this.unsent.entries().next().value!;
      this.isBackingOff = !(await this.store(change));
      if (this.unsent.get(key) !== change) continue;
      this.unsent.delete(key);
      // A failed change moves to the end of the queue, so that it does not hold up the others forever.
      if (this.isBackingOff) this.unsent.set(key, change);
    } while (this.unsent.size > 0 && !this.isBackingOff);
    this.sending = undefined;
  }

  private async store(change: WorkloadChange): Promise<boolean> {
    const { client, onProblem } = this.options;
    try {
      this.cluster ??= connect(client);
      this.isRejected = !(await changeWorkload(this.cluster, change));
      return !this.isRejected;
    } catch (error) {
      const { message } = error as Error;
      const isTemporary = this.closing !== undefined || (error instanceof KafkaClientError && error.retriable);
      this.isRejected = !isTemporary;
      if (!isTemporary && message !== this.lastProblem) {
        this.lastProblem = message;
        onProblem?.(`health checks do not cover this workload: ${message}`);
      }
      return false;
    }
  }
}

function connect(client: ClientOptions): Cluster {
  const own = { timeoutMs: REQUEST_MS, traceparent: () => "", onEvent: undefined };
  const shared = connections.get(client) ?? {
    cluster: new Cluster(Object.assign({}, readOptions("createWorkloadReporter", client), own)),
    users: 0,
  };
  connections.set(client, shared);
  shared.users++;
  return shared.cluster;
}

async function disconnect(client: ClientOptions): Promise<void> {
  const shared = connections.get(client)!;
  if (--shared.users > 0) return;
  connections.delete(client);
  await shared.cluster.close();
}

function truncate(text: string): string {
  return text.slice(0, WORKLOAD_LIMITS.textLength);
}
