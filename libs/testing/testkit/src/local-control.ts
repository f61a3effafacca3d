import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { removedVariableProblem } from "@moldau/base";
import { mergeMetrics, type NodePlan } from "@moldau/host";
import { applyFiles } from "./actions/apply-files";
import { deleteEverything } from "./actions/reset";
import { waitUntil } from "./actions/wait-until";
import type { RequestFault, RequestSelector, TestClusterOptions, WaitOptions } from "./api";
import { type ClusterControl, type ClusterFacts, ownAdmin, ownClientOptions } from "./control";
import { withExternalAddresses } from "./external-listener";
import { directoryOf, type FaultEffect, type FaultRule } from "./faults/fault-rule";
import { delay, failure, faultOf, ruleOf } from "./faults/request-faults";
import { checkOptions, clientProblemOf, planNodes } from "./plan-cluster";
import { ChildRunner } from "./processes/child-runner";
import { unsettledReason } from "./processes/progress";
import { LocalRunner, type Runner } from "./processes/runner";
import { createScramUsers, planSecurity, type Security } from "./security";

/** Nodes that run together. */
interface NodeSet {
  plans: readonly NodePlan[];
  /** Undefined while the nodes are stopped or killed. */
  runner: Runner | undefined;
}

/** Clients leave first, and the quorum stops last. */
const STOP_ORDER = ["gateway", "coordinator", "broker", "controller"] as const;
const READY_MS = 20_000;

/** Owns the processes of a test cluster. */
export class LocalControl implements ClusterControl {
  facts!: ClusterFacts;
  readonly #dataDir: string;
  readonly #faults = new Map<number, FaultRule>();
  #nextFaultId = 1;
  #sets: NodeSet[] = [];
  /** In a split cluster the services have their own process, so that they survive every node. */
  #services: Runner | undefined;
  #stopping: Promise<void> | undefined;
  #lastStart: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly options: TestClusterOptions,
    private readonly keepsProcessAlive: boolean,
  ) {
    this.#dataDir = options.dataDir ?? mkdtempSync(join(tmpdir(), "moldau-test-"));
  }

  static async start(options: TestClusterOptions, how: { keepsProcessAlive: boolean }): Promise<LocalControl> {
    checkOptions(options);
    const problem = removedVariableProblem(process.env);
    if (problem) throw new Error(problem);
    const control = new LocalControl(options, how.keepsProcessAlive);
    try {
      await control.#start();
      await applyFiles(control.facts, (text) => process.stderr.write(`moldau/testkit: ${text}\n`));
    } catch (error) {
      await control.stop();
      throw error;
    }
    return control;
  }

  async stopNode(nodeId: number): Promise<void> {
    await this.#takeRunner(nodeId).close();
  }

  async killNode(nodeId: number): Promise<void> {
    await this.#takeRunner(nodeId).kill();
  }

  async startNode(nodeId: number): Promise<void> {
    const set = this.#setOf(nodeId);
    if (set.runner !== undefined) throw new Error(`node ${nodeId} is already running`);
    await this.#startSets([set]);
  }

  async restartNode(nodeId: number): Promise<void> {
    if (this.#setOf(nodeId).runner !== undefined) await this.stopNode(nodeId);
    await this.startNode(nodeId);
  }

  async failRequests(fault: Parameters<ClusterControl["failRequests"]>[0]): Promise<RequestFault> {
    return this.#addFault(fault, failure(fault));
  }

  async delayRequests(fault: Parameters<ClusterControl["delayRequests"]>[0]): Promise<RequestFault> {
    return this.#addFault(fault, delay(fault));
  }

  async cutConnections(filter: { clientId?: string } = {}): Promise<number> {
    const counts = await Promise.all(this.#runners().map((runner) => runner.cutConnections(filter)));
    return counts.reduce((sum, count) => sum + count, 0);
  }

  async reset(): Promise<void> {
    if (this.#faults.size > 0) {
      this.#faults.clear();
      await this.#sendFaults();
    }
    await this.#afterEarlierStarts(() => this.#startSets(this.#sets.filter(({ runner }) => runner === undefined)));
    // A connection that stayed open would keep the test runner of a shared cluster from exiting.
    await using admin = ownAdmin(this.facts);
    await deleteEverything(admin, this.facts);
    // The start has printed the warnings.
    await applyFiles(this.facts, () => undefined);
  }

  async advertiseExternally(addresses: readonly string[]): Promise<void> {
    if (this.options.externalListener === undefined) {
      throw new Error("the cluster has no external listener; start it with the option externalListener");
    }
    const before = this.#sets.flatMap(({ plans }) => plans);
    const after = withExternalAddresses(before, addresses);
    for (const set of this.#sets) set.plans = set.plans.map((plan) => after[before.indexOf(plan)]!);
    await this.restart();
  }

  async settled(options?: WaitOptions): Promise<void> {
    await waitUntil(async () => {
      if (this.#stopping !== undefined) throw new Error("the cluster is stopped");
      const stopped = this.#sets.flatMap(({ plans, runner }) => (runner ? [] : plans.map(({ nodeId }) => nodeId)));
      return unsettledReason(await Promise.all(this.#runners().map((runner) => runner.progress(stopped))));
    }, options);
  }

  async metrics(): Promise<string> {
    if (!this.#isSplit) return this.#sets[0]!.runner!.metrics();
    const running = this.#sets.filter(({ runner }) => runner !== undefined);
    const texts = running.map(async ({ plans, runner }) => ({
      role: plans[0]!.role,
      nodeId: plans[0]!.nodeId,
      text: await runner!.metrics(),
    }));
    return mergeMetrics(await Promise.all(texts));
  }

  async restart(): Promise<void> {
    await this.#afterEarlierStarts(async () => {
      await this.#inStopOrder((runner) => runner.stopNodes());
      await this.#startSets(this.#sets);
    });
  }

  stop(): Promise<void> {
    return (this.#stopping ??= this.#stop());
  }

  get #isSplit(): boolean {
    return this.options.mode === "split";
  }

  async #start(): Promise<void> {
    const { options } = this;
    const security = await planSecurity(options);
    const plans = await planNodes(options, this.#dataDir, security);
    const groups = this.#isSplit ? plans.map((plan) => [plan]) : [plans];
    this.#sets = groups.map((group) => ({ plans: group, runner: undefined }));
    const bootstrap = await this.#startSets(this.#sets);
    const facts = {
      client: { bootstrap, ...security.client },
      clientProblem: clientProblemOf(options),
      nodes: plans.map(({ nodeId, roles }) => ({ nodeId, roles })),
      dataDir: this.#dataDir,
      // A data directory that is kept has the counts of earlier runs.
      faultsDir: join(this.#dataDir, "faults", randomUUID()),
      files: [options.apply ?? []].flat().map((path) => resolve(path)),
      secretsDir: resolve(options.secretsDir ?? join(this.#dataDir, "secrets")),
    };
    if (options.sasl || options.offsetsTopic) await this.#prepare(facts, security);
    const { registry, rest, sql, connect } = options;
    if (!registry && !rest && !sql && !connect) return void (this.facts = facts);
    this.#services = this.#isSplit ? this.#newRunner("the services") : this.#sets[0]!.runner!;
    const wanted = { registry, rest, sql, connect, client: ownClientOptions(facts), dataDir: this.#dataDir };
    this.facts = { ...facts, ...(await this.#services.startServices(wanted)) };
  }

  async #prepare(facts: ClusterFacts, security: Security): Promise<void> {
    await using admin = ownAdmin(facts, this.options.readyMs ?? READY_MS);
    if (this.options.sasl) await createScramUsers(admin, security);
    // The first request for a group creates the offsets topic. A test may want a cluster that cannot store offsets.
    if (this.options.offsetsTopic) await admin.committedOffsets("").catch(() => undefined);
  }

  /**
   * Parallel tests may restart or reset the cluster at the same time, which would start a node twice. The starts of single nodes
   * do not wait for each other, because a controller becomes ready only with a quorum.
   */
  async #afterEarlierStarts(start: () => Promise<unknown>): Promise<void> {
    const started = this.#lastStart.then(start);
    this.#lastStart = started.catch(() => undefined);
    await started;
  }

  /** Returns the addresses for clients. Nodes that fail to start count as stopped. */
  async #startSets(sets: readonly NodeSet[]): Promise<string[]> {
    if (this.#stopping !== undefined) throw new Error("the cluster is stopped");
    const starts = sets.map(async (set) => {
      const [{ role, nodeId }] = set.plans as [NodePlan];
      const runner = (set.runner ??= this.#newRunner(this.#isSplit ? `${role} ${nodeId}` : "the cluster"));
      try {
        await runner.setFaults([...this.#faults.values()]);
        return await runner.startNodes({
          nodes: set.plans.map((plan) => ({ nodeId: plan.nodeId, roles: plan.roles, config: [...plan.config] })),
          direct: this.options.direct === true || this.#isSplit,
          readyMs: this.options.readyMs ?? READY_MS,
        });
      } catch (error) {
        if (this.#isSplit && set.runner === runner) {
          set.runner = undefined;
          await runner.kill();
        }
        throw error;
      }
    });
    return (await Promise.all(starts)).flat();
  }

  #newRunner(name: string): Runner {
    const { mode = "embedded", telemetry, dataDir } = this.options;
    if (mode === "embedded") return new LocalRunner(telemetry);
    const temporaryDir = dataDir === undefined ? this.#dataDir : undefined;
    return new ChildRunner({ name, temporaryDir, keepsProcessAlive: this.keepsProcessAlive });
  }

  #runners(): Runner[] {
    return this.#sets.flatMap(({ runner }) => runner ?? []);
  }

  async #addFault(selector: RequestSelector, effect: FaultEffect): Promise<RequestFault> {
    const rule = ruleOf(selector, effect);
    const id = this.#nextFaultId++;
    this.#faults.set(id, { ...rule, id, directory: directoryOf(this.facts.faultsDir, id) });
    await this.#sendFaults();
    return faultOf(this.facts, id, async () => {
      if (this.#faults.delete(id)) await this.#sendFaults();
    });
  }

  async #sendFaults(): Promise<void> {
    await Promise.all(this.#runners().map((runner) => runner.setFaults([...this.#faults.values()])));
  }

  /** Marks a node as stopped, and returns the runner that the caller must end. */
  #takeRunner(nodeId: number): Runner {
    const set = this.#setOf(nodeId);
    const { runner } = set;
    if (runner === undefined) throw new Error(`node ${nodeId} is already stopped`);
    set.runner = undefined;
    return runner;
  }

  #setOf(nodeId: number): NodeSet {
    if (!this.#isSplit) {
      throw new Error('the nodes of this cluster share a process; to stop a single node, pass mode: "split"');
    }
    return this.#sets.find(({ plans }) => plans[0]!.nodeId === nodeId)!;
  }

  async #inStopOrder(stop: (runner: Runner) => Promise<void>): Promise<void> {
    for (const role of STOP_ORDER) {
      const sets = this.#sets.filter(({ plans }) => plans[0]!.role === role);
      await Promise.all(sets.flatMap(({ runner }) => runner ?? []).map(stop));
    }
  }

  async #stop(): Promise<void> {
    const isTemporary = this.options.dataDir === undefined;
    // A clean stop is not worth its time for data that is about to be deleted.
    const end = (runner: Runner): Promise<void> => (isTemporary ? runner.kill() : runner.close());
    if (this.#isSplit && this.#services !== undefined) await end(this.#services);
    await this.#inStopOrder(end);
    if (isTemporary) rmSync(this.#dataDir, { recursive: true, force: true, maxRetries: 3 });
  }
}
