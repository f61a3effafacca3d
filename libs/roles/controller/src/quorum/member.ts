import {
  assert,
  atOnce,
  BoundedMap,
  InvariantError,
  NO_NODE,
  type NodeId,
  type Steps,
  stepsOfATurn,
  type Uuid,
} from "@moldau/base";
import type { RaftAck, RaftEnvelope, VoterStatus } from "@moldau/contracts";
import {
  configurationOf,
  decodeRaftMessage,
  isVoter,
  RaftDecodeError,
  snapshotMetadataAt,
  standsAlone,
  step,
  type Entry,
  type ProposalOutcome,
  type RaftEvent,
  type RaftMessage,
  type RaftState,
  type ReplicaKey,
  type SnapshotMetadata,
  type SnapshotRead,
  type Voter,
  type Write,
} from "@moldau/raft";
import type { ControllerAddress } from "@moldau/rpc";
import { sleep } from "@moldau/timers";
import { ControllerAddresses } from "./addresses";
import { describeQuorum, type Contact } from "./describe";
import { Discovery } from "./discovery";
import { HistoryGuard } from "./history-guard";
import { watchLeader } from "./leader-watch";
import { LogWriter } from "./log-writer";
import type { MemberOptions } from "./member-options";
import { Outbox } from "./outbox";
import {
  NotLeaderError,
  ProposalRefusedError,
  type CommittedEntry,
  type ListenerResult,
  type Leadership,
  type LoadedSnapshot,
  type Quorum,
  type QuorumDescription,
} from "./quorum";
import type { StoredSnapshot } from "./snapshot-files";
import { asDynamicVoters } from "./static-voters";
import { Ticker } from "./ticker";
import { WaitingCallers } from "./waiting-callers";

/** How often a controller without a leader asks the bootstrap addresses, in ticks: about a second. */
const DISCOVERY_TICKS = 20;
/** The controllers of a new cluster usually start within this number of ticks: about 30 seconds. */
const RECOVERY_WARNING_TICKS = 600;
/** Limits the other controllers for which a member keeps state. */
const CONTACTS_MAX = 64;

interface QueuedEvent {
  readonly event: RaftEvent;
  readonly onOutcome?: (outcome: ProposalOutcome) => void;
}

type Phase = "waiting" | "running" | "stopping" | "stopped" | "failed";

/**
 * Drives `libs/cores/raft`: passes it ticks, messages and completed writes as events, and carries out their effects. Events are processed one
 * at a time, in order. `log-writer.ts` carries out the writes, and `waiting-callers.ts` tracks the callers that wait for the
 * majority.
 */
export class QuorumMember implements Quorum {
  readonly #options: MemberOptions;
  readonly #state: RaftState;
  readonly #outboxes = new Map<NodeId, Outbox>();
  /** The last contact with each member. The map is bounded, because unknown controllers can send any id. */
  readonly #contacts = new BoundedMap<NodeId, Contact>(CONTACTS_MAX);
  readonly #addresses: ControllerAddresses;
  readonly #discovery: Discovery | undefined;
  readonly #committedListeners: ((entry: CommittedEntry) => ListenerResult)[] = [];
  readonly #leadershipListeners: ((leadership: Leadership) => void)[] = [];
  readonly #snapshotListeners: ((snapshot: LoadedSnapshot) => ListenerResult)[] = [];
  readonly #voterListeners: (() => void)[] = [];
  readonly #histories: HistoryGuard;
  readonly #callers = new WaitingCallers();
  readonly #writer: LogWriter;
  readonly #ticker: Ticker;
  #events: QueuedEvent[] = [];
  #stepping = false;
  /** The remaining steps of the first event. */
  #work: Steps<void> | undefined;
  #phase: Phase = "waiting";
  #leaderWatch: { stop(): void } | undefined;
  #savingSnapshot: Promise<void> = Promise.resolve();
  #bytesSinceSnapshot = 0;
  #leadership: Leadership;

  constructor(options: MemberOptions) {
    this.#options = options;
    this.#state = options.state;
    this.#leadership = { active: false, leaderId: options.state.leaderId, epoch: options.state.term };
    const { voters, dynamic, peers } = options;
    this.#histories = new HistoryGuard(options);
    this.#ticker = new Ticker(options.tickMs, () => this.#tick());
    this.#writer = new LogWriter({
      storage: options.storage,
      written: (writes) => this.#onWritten(writes),
      failed: (error) => this.#fail(error),
    });
    this.#addresses = new ControllerAddresses(voters, (controllers) => {
      if (dynamic !== undefined) peers.learnControllers?.(controllers);
    });
    this.#addresses.update(configurationOf(this.#state));
    if (dynamic !== undefined) {
      this.#discovery = new Discovery({ ...dynamic, peers, onAnswer: (ack) => this.#onAnswer(ack) });
    }
    setImmediate(() => this.#begin());
  }

  get nodeId(): NodeId {
    return this.#state.nodeId;
  }
  get leaderId(): NodeId {
    return this.#leadership.leaderId;
  }
  get epoch(): number {
    return this.#leadership.epoch;
  }
  get isActive(): boolean {
    return this.#leadership.active && this.#phase === "running";
  }
  get directoryId(): Uuid {
    return this.#state.directoryId;
  }
  get controllers(): readonly ControllerAddress[] {
    return this.#addresses.voters;
  }
  get bytesSinceSnapshot(): number {
    return this.#bytesSinceSnapshot;
  }

  get histories(): Quorum["histories"] {
    return this.#histories;
  }

  onCommitted(listener: (entry: CommittedEntry) => ListenerResult): void {
    this.#checkNotBegun();
    this.#committedListeners.push(listener);
  }

  onVoters(listener: () => void): void {
    this.#voterListeners.push(listener);
  }

  onSnapshotLoaded(listener: (snapshot: LoadedSnapshot) => ListenerResult): void {
    this.#checkNotBegun();
    this.#snapshotListeners.push(listener);
  }

  onLeadership(listener: (leadership: Leadership) => void): void {
    this.#leadershipListeners.push(listener);
    listener(this.#leadership);
  }

  #checkNotBegun(): void {
    assert(this.#phase === "waiting", "register listeners immediately after startQuorum, or they miss entries");
  }

  #begin(): void {
    if (this.#phase !== "waiting") return;
    this.#phase = "running";
    this.#ticker.start();
    this.#run({ type: "start" });
    const { peers, services, log } = this.#options;
    this.#leaderWatch = watchLeader({
      peers,
      services,
      addressOf: (nodeId) => this.#addresses.of(nodeId),
      leaderId: () => this.leaderId,
      lost: (leaderId) => {
        log.warn({ leaderId }, "the active controller's process has exited");
        this.#run({ type: "leader-lost", leaderId });
      },
    });
  }

  #tick(): void {
    // Ticks are skipped while an event is paused between two steps, as they would be if the event ran without a pause.
    if (this.#stepping) return;
    this.#run({ type: "tick", random: this.#options.random.next() });
    this.#addresses.update(configurationOf(this.#state));
    if (this.#state.recovering && this.#state.now === RECOVERY_WARNING_TICKS) {
      this.#options.log.warn(
        { withoutMetadata: this.#histories.emptyControllers() },
        "this controller has started with an empty metadata log, and still cannot vote. A new cluster needs all of its controllers. " +
          "If most controllers of an existing one have lost their disks, run moldau recover-quorum",
      );
    }
    if (this.#options.dynamic === undefined || this.#phase !== "running") return;
    if (this.isActive) this.convertStaticVoters();
    if (this.#state.now % DISCOVERY_TICKS === 0 && this.#needsDiscovery())
      this.#discovery?.send(this.#observeMessage(NO_NODE), this.#histories.credentials());
  }

  /** Whether this node must ask the bootstrap addresses in order to reach the leader. */
  #needsDiscovery(): boolean {
    if (this.leaderId === this.nodeId) return false;
    // The leader may send messages to this node, from an earlier contact, while this node does not know its address yet.
    if (this.leaderId !== NO_NODE) return this.#addresses.of(this.leaderId) === undefined;
    // A voter with a complete log finds a leader through an election.
    return this.#state.lostEnd !== undefined || !isVoter(configurationOf(this.#state), this.#key);
  }

  get #key(): ReplicaKey {
    return { id: this.nodeId, directoryId: this.directoryId };
  }

  /** Creates the message with which a controller announces itself to the leader, in order to receive the log. */
  #observeMessage(to: NodeId): RaftMessage {
    return { type: "observe", from: this.nodeId, fromDirectory: this.directoryId, to, term: this.#state.term };
  }

  /** Handles the response to a message, which may reject this log as unrelated, or name the other controllers and the leader. */
  #onAnswer(ack: RaftAck): void {
    if (this.#phase !== "running") return;
    if (ack.rejectedBy) return this.#histories.onForeign(ack.rejectedBy);
    for (const address of ack.controllers?.controllers ?? []) {
      if (address.id >= 0 && address.id !== this.nodeId) this.#addresses.announce(address);
    }
    const { leaderId = NO_NODE } = ack;
    if (leaderId >= 0 && leaderId !== this.nodeId) this.#send(this.#observeMessage(leaderId));
  }

  convertStaticVoters(): string | undefined {
    const { role } = this.#state;
    if (role.kind !== "leader") return "this controller does not lead the quorum";
    if (this.describe().kraftVersion === 1) return undefined;
    const converted = asDynamicVoters(this.#state, role, this.#addresses);
    if ("obstacle" in converted) return converted.obstacle;
    this.changeVoters(converted.voters).catch(() => undefined);
    return undefined;
  }

  changeVoters(voters: readonly Voter[]): Promise<{ index: number; epoch: number }> {
    return this.#propose({ type: "change-configuration", configuration: { voters } });
  }

  propose(payload: Uint8Array): Promise<{ index: number; epoch: number }> {
    return this.#propose({ type: "propose", payload });
  }

  #propose(event: RaftEvent): Promise<{ index: number; epoch: number }> {
    return new Promise((resolve, reject) => {
      if (this.#phase !== "running") return reject(new NotLeaderError(this.leaderId));
      this.#run(event, (outcome) => {
        if (outcome.ok) this.#callers.proposed({ index: outcome.index, epoch: outcome.term }, { resolve, reject });
        else if (outcome.reason === "not-leader") reject(new NotLeaderError(this.leaderId));
        else reject(new ProposalRefusedError(outcome.detail, outcome.reason === "too-large"));
      });
    });
  }

  readBarrier(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#phase !== "running") return reject(new NotLeaderError(this.leaderId));
      this.#run({ type: "read", id: this.#callers.reading({ resolve, reject }) });
    });
  }

  async saveSnapshot(index: number, bytes: Uint8Array): Promise<void> {
    const done = this.#savingSnapshot.then(() => this.#saveSnapshot(index, bytes));
    this.#savingSnapshot = done.catch(() => undefined);
    return done;
  }

  async #saveSnapshot(index: number, bytes: Uint8Array): Promise<void> {
    if (this.#phase !== "running") return;
    const snapshot = snapshotMetadataAt(this.#state, index);
    // This snapshot, or a newer one from the leader, is already saved.
    if (snapshot === undefined) return;
    const before = this.#bytesSinceSnapshot;
    await this.#options.storage.saveSnapshot(snapshot, bytes);
    this.#bytesSinceSnapshot -= before;
    this.#run({ type: "snapshot-saved", snapshot });
    this.#options.log.info({ index, bytes: bytes.length }, "saved a snapshot of the metadata");
  }

  describe(): QuorumDescription {
    return describeQuorum(this.#state, this.#contacts, this.#options.clock.nowMs());
  }

  status(): VoterStatus {
    const { nodeId, directoryId, leaderId, recovering: isRecovering, log } = this.#state;
    const isDynamic = this.describe().kraftVersion === 1;
    const { lastIndex, lastTerm } = log;
    const { identity } = this.#histories;
    return { nodeId, directoryId, leaderId, isRecovering, lastIndex, lastTerm, isDynamic, identity };
  }

  /** Lets a voter that has lost its log vote again. An operator requests this when most voters have lost their disks. */
  async reinstate(directoryId: Uuid): Promise<VoterStatus> {
    if (this.#phase === "running" && directoryId === this.directoryId && this.#state.recovering) {
      this.#options.log.warn(
        {},
        "this controller votes again at an operator's request, although it has lost its metadata log",
      );
      this.#run({ type: "reinstate" });
      await this.#writer.idle();
    }
    return this.status();
  }

  async resign(): Promise<void> {
    const { role, settings } = this.#state;
    if (this.#phase !== "running" || role.kind !== "leader") return;
    const successor = [...role.progress.entries()]
      .filter(([id, progress]) => progress.active && this.describe().voters.some((voter) => voter.id === id))
      .sort(([, a], [, b]) => b.match - a.match)[0];
    if (successor === undefined) return;
    this.#run({ type: "transfer", to: successor[0] });
    const deadline = this.#options.clock.monotonicMs() + settings.electionTicks * this.#options.tickMs;
    while (this.#leads() && this.#options.clock.monotonicMs() < deadline) await sleep(5);
  }

  #leads(): boolean {
    return this.#state.role.kind === "leader" && this.#phase === "running";
  }

  async stop(): Promise<void> {
    if (this.#phase === "stopped" || this.#phase === "stopping") return;
    await this.resign();
    this.#close("stopping");
    await this.#writer.idle();
    await this.#savingSnapshot;
    await this.#options.storage.close();
    this.#phase = "stopped";
  }

  /** Handles a message from another controller. Invalid messages are dropped, as a lossy network would do. */
  receive(envelope: RaftEnvelope): RaftAck {
    if (this.#phase !== "running") return {};
    const { voters, dynamic, log } = this.#options;
    const { from, to, sender } = envelope;
    const known = dynamic === undefined ? voters.some((voter) => voter.id === from) : from >= 0;
    const isDiscovery = dynamic !== undefined && to === NO_NODE;
    const isForThisNode = to === this.nodeId || isDiscovery;
    if (!isForThisNode || !known || from === this.nodeId) {
      log.warn({ from, to, clusterId: envelope.clusterId }, "dropped a quorum message that is not for this node");
      return {};
    }
    // Copied, since these bytes are a view of a received frame, and the log keeps its entries in memory.
    const message = this.#decode(envelope.message.slice(), { from, to: this.nodeId });
    if (message === undefined || (isDiscovery && message.type !== "observe")) return {};
    const rejection = this.#histories.rejection(envelope, message);
    if (rejection !== undefined) return rejection;
    if (dynamic !== undefined && message.type === "observe" && sender?.id === from) this.#addresses.announce(sender);
    this.#contact(from).lastMs = this.#options.clock.nowMs();
    this.#run({ type: "message", message });
    // With an empty log, this node does not know a cluster either.
    if (!isDiscovery || this.#state.log.lastIndex === 0) return {};
    return { controllers: { controllers: [...this.controllers] }, leaderId: this.leaderId };
  }

  #decode(bytes: Uint8Array, address: { from: NodeId; to: NodeId }): RaftMessage | undefined {
    try {
      return decodeRaftMessage(bytes, address);
    } catch (error) {
      if (!(error instanceof RaftDecodeError)) throw error;
      this.#options.log.warn({ from: address.from, problem: error.message }, "dropped a damaged quorum message");
      return undefined;
    }
  }

  #contact(id: NodeId): Contact {
    let contact = this.#contacts.get(id);
    if (contact === undefined) {
      contact = { lastMs: -1, caughtUpMs: -1 };
      this.#contacts.set(id, contact);
    }
    return contact;
  }

  // ---- events

  #run(event: RaftEvent, onOutcome?: (outcome: ProposalOutcome) => void): void {
    this.#events.push({ event, onOutcome });
    if (!this.#stepping) this.#processEvents();
  }

  /**
   * Processes the queued events in order. On a follower, a long event such as loading a snapshot pauses between its steps,
   * and continues in the next event-loop iteration.
   */
  #processEvents(): void {
    this.#stepping = true;
    let paused = false;
    this.#guard(() => {
      for (let next = this.#events[0]; next !== undefined && this.#phase === "running"; next = this.#events[0]) {
        this.#work ??= this.#process(next);
        // The active controller never pauses an event, so that callers of `propose` know immediately whether the proposal is
        // accepted.
        if (this.#leadership.active) atOnce(this.#work);
        else if (stepsOfATurn(this.#work) === undefined) {
          paused = true;
          return;
        }
        this.#work = undefined;
        this.#events.shift();
      }
    });
    if (paused) return void setImmediate(() => this.#processEvents());
    this.#stepping = false;
    this.#ticker.adjust({ isAlone: standsAlone(this.#state) });
  }

  #guard(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#fail(error instanceof Error ? error : new InvariantError(String(error)));
    }
  }

  *#process({ event, onOutcome }: QueuedEvent): Steps<void> {
    const { snapshot } = this.#options;
    if (event.type === "start" && snapshot !== undefined) yield* this.#loadSnapshot(snapshot);
    const effects = step(this.#state, event);
    if (effects.write !== undefined) this.#options.history.onWrite(effects.write);
    for (const message of effects.messages) this.#send(message);
    if (effects.proposal !== undefined) onOutcome?.(effects.proposal);
    this.#writer.add(effects.write, effects.compactedTo);
    if (effects.restored !== undefined) yield* this.#onRestored(effects.restored);
    for (const entry of effects.committed) yield* this.#onCommitted(entry);
    for (const id of effects.reads) this.#callers.mayRead(id);
    if (effects.leadership !== undefined) this.#onLeadershipChange(effects.leadership);
    for (const id of effects.readsRefused) this.#callers.refuseRead(id, this.leaderId);
    for (const read of effects.snapshotReads) void this.#readSnapshot(read);
    this.#noteCaughtUp();
    this.#writer.flush();
  }

  #send(message: RaftMessage): void {
    let outbox = this.#outboxes.get(message.to);
    if (outbox === undefined) {
      const { peers, dynamic } = this.#options;
      const onAnswer = (ack: RaftAck): void => this.#onAnswer(ack);
      outbox = new Outbox({ from: this.nodeId, to: message.to, onAnswer, peers, self: dynamic?.self });
      if (this.#outboxes.size >= CONTACTS_MAX) this.#dropOutbox();
      this.#outboxes.set(message.to, outbox);
    }
    outbox.send(message, this.#histories.credentials());
  }

  #dropOutbox(): void {
    const [id, outbox] = this.#outboxes.entries().next().value!;
    outbox.close();
    this.#outboxes.delete(id);
  }

  *#onCommitted(entry: Entry): Steps<void> {
    this.#bytesSinceSnapshot += entry.payload.length;
    const { index, term: epoch, payload } = entry;
    if (entry.type === "data") {
      for (const listener of this.#committedListeners) yield* listener({ index, epoch, payload }) ?? [];
    }
    if (entry.type === "configuration") {
      this.#addresses.update(configurationOf(this.#state));
      for (const listener of this.#voterListeners) listener();
    }
    this.#callers.committed({ index, epoch });
  }

  *#onRestored(snapshot: SnapshotMetadata): Steps<void> {
    const restored = this.#writer.takeReceived(snapshot);
    const { log } = this.#state;
    this.#options.history.onSnapshot(snapshot.index, restored.bytes);
    if (log.baseIndex === snapshot.index) this.#options.history.append(log.slice(snapshot.index + 1, Infinity));
    this.#options.log.info({ index: snapshot.index, epoch: snapshot.term }, "loaded a snapshot from the leader");
    yield* this.#loadSnapshot(restored);
  }

  *#loadSnapshot(snapshot: StoredSnapshot): Steps<void> {
    this.#bytesSinceSnapshot = 0;
    const { index, term: epoch } = snapshot.metadata;
    for (const listener of this.#snapshotListeners) yield* listener({ index, epoch, bytes: snapshot.bytes }) ?? [];
  }

  #onLeadershipChange(change: { leaderId: NodeId; term: number; active: boolean }): void {
    this.#leadership = { active: change.active, leaderId: change.leaderId, epoch: change.term };
    this.#options.log.info(
      { ...this.#leadership },
      change.active ? "leads the metadata quorum" : "the leadership of the metadata quorum has changed",
    );
    const mayStillSucceed = ({ index, epoch }: { index: number; epoch: number }): boolean => {
      if (change.leaderId === this.nodeId && epoch === change.term) return true;
      // This entry is committed, and the listeners get it next: the leader was removed from the voters.
      return index <= this.#state.commit && this.#state.log.termAt(index) === epoch;
    };
    this.#callers.refuseProposals(mayStillSucceed);
    for (const listener of this.#leadershipListeners) listener(this.#leadership);
  }

  #noteCaughtUp(): void {
    const { role, log } = this.#state;
    if (role.kind !== "leader") return;
    for (const [id, progress] of role.progress) {
      if (progress.match === log.lastIndex) this.#contact(id).caughtUpMs = this.#options.clock.nowMs();
    }
  }

  // ---- disk

  #onWritten(batch: readonly Write[]): void {
    if (this.#phase !== "running") return;
    for (const write of batch) for (const message of write.messagesAfter) this.#send(message);
    const last = batch[batch.length - 1];
    if (last !== undefined) this.#run({ type: "persisted", sequence: last.sequence });
  }

  async #readSnapshot(read: SnapshotRead): Promise<void> {
    const { to, snapshot, offset, bytesMax } = read;
    try {
      const chunk = await this.#options.storage.readChunk(snapshot, offset, bytesMax);
      this.#run({
        type: "snapshot-read",
        to,
        snapshot,
        offset,
        bytes: chunk?.bytes,
        done: chunk?.done ?? false,
      });
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  // ---- end

  #fail(error: Error): void {
    if (this.#phase === "failed" || this.#phase === "stopped") return;
    this.#options.log.error({ error: error.message, stack: error.stack }, "the metadata quorum has failed");
    this.#close("failed");
    this.#options.fatal(error);
  }

  #close(phase: "stopping" | "failed"): void {
    this.#phase = phase;
    if (phase === "failed") this.#writer.stop();
    this.#ticker.stop();
    this.#leaderWatch?.stop();
    for (const outbox of this.#outboxes.values()) outbox.close();
    for (const { onOutcome } of this.#events)
      onOutcome?.({ ok: false, reason: "not-leader", detail: "the controller is stopping" });
    this.#events = [];
    this.#callers.refuseAll(this.leaderId);
    this.#leadership = { active: false, leaderId: this.#leadership.leaderId, epoch: this.#leadership.epoch };
    this.#guard(() => {
      for (const listener of this.#leadershipListeners) listener(this.#leadership);
    });
  }
}
