import { type NodeId, SeededRandom } from "@moldau/base";
import type { CommitEvent, HistoryEvent } from "@moldau/history";
import { type MetadataImage, rewindsOf } from "@moldau/metadata";
import { AccountMaker } from "./clients/account-maker";
import { Admin } from "./clients/admin";
import { type ClientOptions, nameOf, type TopicPartition } from "./clients/client";
import { Committer } from "./clients/committer";
import { Consumer } from "./clients/consumer";
import { ConsumerMember } from "./clients/consumer-member";
import { KafkaProducer } from "./clients/kafka-producer";
import { Member } from "./clients/member";
import { Producer } from "./clients/producer";
import { Transactor } from "./clients/transactor";
import { KafkaPorts } from "./network/kafka-ports";
import { normalConditions, Network } from "./network/network";
import { type Plan, rackOf } from "./plan";
import { SimulatedNode } from "./node/simulated-node";
import type { LogLine } from "./node/simulated-telemetry";
import { ShareWorkload } from "./share-workload";
import { Bucket } from "./tiering/bucket";
import { Trace } from "./trace";
import { WALL_START_MS } from "./time/virtual-globals";
import { SIMULATION, type VirtualTime } from "./time/virtual-time";
import { WatermarkProbes } from "./watermark-probes";

/** A violation of a guarantee. */
export interface SimulationViolation {
  readonly invariant: string;
  readonly message: string;
}

/** First client id; each restarted client gets a new one. */
const FIRST_CLIENT = 901;
const TOPIC = "orders";
const MIN_ISR = 2;
const OFFSETS_TOPIC = "__consumer_offsets";
const TRANSACTIONS_TOPIC = "__transaction_state";
/** Long enough for a transaction with retries, short enough to expire within a run. */
const TRANSACTION_TIMEOUT_MS = 6_000;
/** The minimum in the configuration of these runs. */
const SESSION_TIMEOUT_MS = 1_500;
const DEFAULT_SESSION_TIMEOUT_MS_MIN = 6_000;
/** Delay before a node is restarted after it gave up because of its disk. */
const RESTART_MS = 400;

/** The cluster of one run: its machines, its clients, and everything that was observed. */
export class World {
  readonly nodes = new Map<NodeId, SimulatedNode>();
  readonly history: HistoryEvent[] = [];
  readonly violations: SimulationViolation[] = [];
  readonly trace: Trace;
  readonly network: Network;
  readonly ports: KafkaPorts;
  readonly bucket: Bucket | undefined;
  readonly partitions: readonly TopicPartition[];
  readonly admin: Admin;
  readonly accounts: AccountMaker;
  /** Undefined if the run has no share group. */
  readonly share: ShareWorkload | undefined;
  producers: (Producer | KafkaProducer)[] = [];
  consumers: Consumer[] = [];
  committers: Committer[] = [];
  transactors: Transactor[] = [];
  /** Replaced producers; some do not know it yet. */
  readonly zombies: Transactor[] = [];
  /** Members of one group, all classic or all with KIP-848; the first ones are static. */
  members: (Member | ConsumerMember)[] = [];
  readonly formerMembers: (Member | ConsumerMember)[] = [];
  #memberOffset = 0;
  /** The rewinds that the history has, by partition and time. */
  readonly #rewinds = new Set<string>();
  readonly logLines: string[] = [];
  onControllerImage: ((image: MetadataImage) => void) | undefined;
  onLog: ((node: SimulatedNode, line: LogLine) => void) | undefined;
  /** Returns true if the scenario expects that this node gives up, and stops it. */
  handlesFatal: ((node: SimulatedNode, error: Error) => boolean) | undefined;
  /** Start of the schedule. */
  chaosFromMs = 0;
  /** Random numbers used by faults while they happen. */
  readonly faultRandom: SeededRandom;
  readonly #clientRandom: SeededRandom;
  #nextClient = FIRST_CLIENT;
  /** They start with the clients. */
  #probes: WatermarkProbes | undefined;

  constructor(
    readonly plan: Plan,
    readonly time: VirtualTime,
    private readonly options: { keepLines: boolean },
  ) {
    const { seed } = plan;
    this.trace = new Trace();
    this.network = new Network(time, new SeededRandom(seed ^ 0x1f123bb5), this.trace);
    this.network.conditions = { ...normalConditions, ...plan.network };
    this.network.throughTheWire = plan.throughTheWire;
    this.ports = new KafkaPorts(this.network);
    this.bucket = plan.tiering && new Bucket(plan.tiering, { time, seed }, (...found) => this.violation(...found));
    this.faultRandom = new SeededRandom(seed ^ 0x6a09e667);
    this.#clientRandom = new SeededRandom(seed ^ 0x5bd1e995);
    this.partitions = Array.from({ length: plan.partitions }, (_, partition) => ({ topic: TOPIC, partition }));
    const nodeRandom = new SeededRandom(seed ^ 0x27d4eb2f);
    for (const spec of plan.nodes) {
      const node = new SimulatedNode(spec, {
        time,
        network: this.network,
        ports: this.ports,
        random: nodeRandom,
        roleOf: (of) => this.bucket?.roleOf(of),
        onLog: (of, line) => this.#onLog(of, line),
        onControllerImage: (image) => {
          this.#probes?.onControllerImage(image);
          if (plan.defaults) this.#noteRewinds(image);
          this.onControllerImage?.(image);
        },
        onFatal: (of, error) => this.#onFatal(of, error),
      });
      this.nodes.set(spec.nodeId, node);
    }
    this.admin = new Admin(this.#clientOptions());
    this.accounts = new AccountMaker(this.admin);
    this.share = plan.shareMembers > 0 ? new ShareWorkload(this, () => this.#clientOptions()) : undefined;
  }

  get brokers(): SimulatedNode[] {
    return [...this.nodes.values()].filter(({ role }) => role === "broker");
  }

  get coordinators(): SimulatedNode[] {
    return [...this.nodes.values()].filter(({ role }) => role === "coordinator");
  }

  /** Whether all nodes are running and ready, apart from brokers that have yet to join. */
  get isReady(): boolean {
    // Called after every event during the start.
    for (const node of this.nodes.values()) if (!node.isReady && !this.#hasYetToJoin(node)) return false;
    return true;
  }

  #hasYetToJoin({ nodeId, incarnation }: SimulatedNode): boolean {
    return incarnation === 0 && this.plan.defaults?.lateBrokers.includes(nodeId) === true;
  }

  startNodes(): void {
    for (const node of this.nodes.values()) if (!this.#hasYetToJoin(node)) node.start();
    this.admin.client.run(() => Promise.resolve());
  }

  createTopics(onDone: () => void): void {
    const { plan } = this;
    const safe = ["min.insync.replicas", String(MIN_ISR)] as const;
    const unset = { replicationFactor: -1, configs: [] };
    const replication = plan.defaults
      ? unset
      : { replicationFactor: 3, configs: [safe, ...(plan.tiering?.topicConfigs ?? [])] };
    const compacted = plan.defaults
      ? { ...unset, configs: [["cleanup.policy", "compact"]] as const }
      : {
          replicationFactor: 3,
          configs: [
            safe,
            ["cleanup.policy", "compact"],
            ["internal.segment.bytes", String(plan.compactedSegmentBytes)],
            ["min.cleanable.dirty.ratio", "0.01"],
            ["delete.retention.ms", "300"],
          ] as const,
        };
    this.admin.client.run(async () => {
      await this.admin.createTopics([
        { name: TOPIC, partitions: plan.partitions, ...replication },
        { name: OFFSETS_TOPIC, partitions: plan.shards, ...compacted },
        ...(plan.transactors.length === 0 ? [] : [{ name: TRANSACTIONS_TOPIC, partitions: plan.shards, ...compacted }]),
      ]);
      await this.share?.prepare();
      onDone();
    });
  }

  startClients(): void {
    const { plan, partitions } = this;
    for (let i = 0; i < plan.producers; i++) this.startProducer();
    this.startConsumer();
    plan.transactors.forEach((version, i) => this.#startTransactor(`transactional-${i}`, version, 0));
    if (plan.transactors.length > 0) this.startConsumer({ readCommitted: true });
    for (let i = 0; i < plan.members; i++) this.#startMember(i < plan.staticMembers ? `instance-${i}` : null);
    for (let i = 0; i < plan.committers; i++) {
      const partition = partitions[i % partitions.length]!;
      const group = `group-${i}`;
      const committer = new Committer({ ...this.#clientOptions(), group, partition, pauseMs: 150 });
      this.committers.push(committer);
      committer.start();
    }
    this.share?.start();
    this.accounts.start();
    this.#probes = new WatermarkProbes({
      time: this.time,
      partitions,
      topicId: () => this.admin.client.observer.image.topicsByName.get(TOPIC)?.id,
      minIsr: plan.defaults ? undefined : MIN_ISR,
      brokers: () => this.brokers,
      record: (event) => this.history.push(event),
    });
  }

  startProducer(): void {
    const { inFlightMax, pauseMs } = this.plan;
    const { partitions, ports } = this;
    const options = { ...this.#clientOptions(), partitions, inFlightMax, pauseMs };
    const bootstrapPorts = this.plan.nodes.flatMap(({ bootstrapPort }) => bootstrapPort ?? []);
    const producer =
      bootstrapPorts.length === 0 ? new Producer(options) : new KafkaProducer({ ...options, ports, bootstrapPorts });
    this.producers.push(producer);
    producer.start();
  }

  /** A successor takes over a transactional id. */
  startTransactor(transactionalId: string): void {
    const old = this.transactors.find((each) => each.transactionalId === transactionalId)!;
    this.transactors = this.transactors.filter((each) => each !== old);
    this.zombies.push(old);
    this.#startTransactor(transactionalId, old.version, old.nextOffset);
  }

  #startTransactor(transactionalId: string, version: 1 | 2, firstOffset: number): void {
    const { partitions, plan, time } = this;
    const before = this.zombies.filter((each) => each.transactionalId === transactionalId);
    const transactor: Transactor = new Transactor({
      ...this.#clientOptions(),
      transactionalId,
      version,
      partitions,
      pauseMs: plan.pauseMs,
      group: `group-of-${transactionalId}`,
      timeoutMs: TRANSACTION_TIMEOUT_MS,
      // A zombie's pending commits are below those of its successor.
      firstOffset: firstOffset + 10,
      onInitialized: () => {
        for (const zombie of before) {
          for (const partition of partitions) {
            const producer = zombie.producerOf(partition);
            this.history.push({
              type: "fence",
              process: "world",
              producer,
              by: transactor.client.name,
              atMs: time.nowMs,
            });
          }
        }
        before.length = 0;
      },
      isReplaced: () => this.zombies.includes(transactor),
    });
    this.transactors.push(transactor);
    transactor.start();
  }

  /** Replaces a member that dies or is told to stop; a static classic one is fenced by the coordinator. */
  replaceMember(old: Member | ConsumerMember, dies: boolean): void {
    const { instanceId } = old.options;
    this.members = this.members.filter((each) => each !== old);
    this.formerMembers.push(old);
    if (dies) old.client.kill();
    else if (instanceId === null || this.plan.consumerProtocol) old.client.stopped = true;
    this.#startMember(instanceId);
  }

  #startMember(instanceId: string | null): void {
    const { partitions, plan } = this;
    const options = {
      ...this.#clientOptions(),
      group: "group-of-members",
      instanceId,
      pauseMs: plan.pauseMs,
      leaves: this.#clientRandom.chance(0.7),
      nextOffset: () => ++this.#memberOffset,
    };
    const member = plan.consumerProtocol
      ? new ConsumerMember({
          ...options,
          topic: TOPIC,
          rackId: plan.memberRacks ? rackOf(options.nodeId) : null,
        })
      : new Member({
          ...options,
          partitions,
          sessionTimeoutMs: plan.defaults ? DEFAULT_SESSION_TIMEOUT_MS_MIN : SESSION_TIMEOUT_MS,
        });
    this.members.push(member);
    member.start();
  }

  startConsumer({ readCommitted } = { readCommitted: false }): void {
    const { partitions } = this;
    const consumer = new Consumer({ ...this.#clientOptions(), partitions, maxBytes: 4_096, readCommitted });
    this.consumers.push(consumer);
    consumer.start();
  }

  /**
   * After the power failure of a partition's only in-sync replica, coordinators move offsets beyond its end back to that end. The
   * clients commit invented offsets, which can lie there, so the move is recorded as a commit of each group that has such an offset.
   */
  #noteRewinds(image: MetadataImage): void {
    const topicId = image.topicsByName.get(TOPIC)?.id;
    for (const each of this.partitions) {
      const partition = nameOf(each);
      for (const { atMs, offset } of topicId ? rewindsOf(image, { topicId, partition: each.partition }) : []) {
        if (offset === undefined || this.#rewinds.has(`${partition} ${atMs}`)) continue;
        this.#rewinds.add(`${partition} ${atMs}`);
        const beyond = this.history.filter(
          (event) => event.type === "commit" && event.partition === partition && event.offset > offset,
        );
        const move = { type: "commit", process: "coordinator", partition, offset, invokeMs: this.time.nowMs } as const;
        for (const group of new Set((beyond as CommitEvent[]).map(({ group }) => group)))
          this.history.push({ ...move, group, outcome: { kind: "unknown" } });
      }
    }
  }

  #clientOptions(): ClientOptions {
    return {
      nodeId: this.#nextClient++,
      voters: this.plan.controllers,
      time: this.time,
      // The default retention would delete records whose timestamps count from the start of the run.
      startTimestamp: this.plan.defaults ? WALL_START_MS : 0,
      network: this.network,
      random: this.#clientRandom,
      record: (event) => this.history.push(event),
      violation: (invariant, message) => this.violation(invariant, message),
    };
  }

  violation(invariant: string, message: string): void {
    this.violations.push({ invariant, message: `${(this.time.nowMs / 1000).toFixed(3)} s: ${message}` });
  }

  #onLog(node: SimulatedNode, { level, message, fields }: LogLine): void {
    const atMs = this.time.nowMs;
    const { nodeId } = node;
    this.onLog?.(node, { level, message, fields });
    // A role survives an assertion that stops only a request, a shard or a replica.
    const failure = fields["err"];
    if (failure instanceof Error && failure.name === "InvariantError")
      this.violation("gave-up", `${node.role} ${nodeId}: ${message}: ${failure.stack ?? failure.message}`);
    if (message === "leading") {
      const led = fields as { partition: string; leaderEpoch: number; epochStartOffset: number };
      this.history.push({ type: "leader", node: nodeId, partition: led.partition, leaderEpoch: led.leaderEpoch, atMs });
      this.#probes?.onLeading(node, led);
    } else if (message === "shard is open") {
      const { topic, shard, ownerEpoch } = fields as { topic: string; shard: number; ownerEpoch: number };
      this.history.push({ type: "shard-owner", node: nodeId, shard: `${topic}-${shard}`, ownerEpoch, atMs });
    } else if (message === "leads the metadata quorum") {
      this.history.push({ type: "controller", node: nodeId, term: fields["epoch"] as number, atMs });
    }
    if (level !== "debug" || this.options.keepLines) this.trace.note(atMs, message, nodeId);
    if (!this.options.keepLines) return;
    const { err, ...rest } = fields;
    const facts = JSON.stringify({ ...rest, ...(err === undefined ? {} : { err: String(err) }) });
    this.logLines.push(`${(atMs / 1000).toFixed(3)} ${node.role} ${nodeId} ${level} ${message} ${facts}`);
  }

  #onFatal(node: SimulatedNode, error: Error): void {
    this.note(`${node.role} ${node.nodeId} gives up: ${error.message}`);
    if (this.handlesFatal?.(node, error)) return;
    const expected = node.hadDiskTrouble && error.name !== "InvariantError";
    if (!expected) this.violation("gave-up", `${node.role} ${node.nodeId}: ${error.stack ?? error.message}`);
    const { process } = node;
    // The process ends without further output, as a real one would.
    this.time.after(
      1,
      () => {
        if (node.process !== process) return;
        node.crash("process");
        this.time.after(RESTART_MS, () => node.start(), SIMULATION);
      },
      SIMULATION,
    );
  }

  /** A line in the log of the run. */
  note(line: string): void {
    this.trace.note(this.time.nowMs, line);
    if (this.options.keepLines) this.logLines.push(`${(this.time.nowMs / 1000).toFixed(3)} -- ${line}`);
  }
}
