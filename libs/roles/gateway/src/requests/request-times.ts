import { NO_NODE, type NodeId } from "@moldau/base";
import type { RequestCause } from "@moldau/console-api";
import type { Phases } from "@moldau/contracts";
import { type Pause, pausedMs } from "@moldau/telemetry";
import type { Call } from "./call";
import type { Hop } from "./hop";

/** The time that a request has lost to one cause, and the node that is responsible for most of it. */
class Delay {
  ms = 0;
  nodeId: NodeId = NO_NODE;

  constructor(readonly cause: RequestCause) {}

  add(ms: number, nodeId: NodeId): void {
    if (ms > this.ms) this.nodeId = nodeId;
    this.ms += ms;
  }
}

/** The times of a request that only the gateway knows. Monotonic. */
export interface RequestEnd {
  /** When the response was ready. */
  readonly answeredMs: number;
  /** When the operating system had accepted it. */
  readonly sentMs: number;
}

/**
 * Divides the time of a request among its causes. One object serves all requests, so that a request that is not recorded
 * allocates nothing here. Unit: ms.
 */
export class RequestTimes {
  readonly #quota = new Delay("quota");
  readonly #blocked = new Delay("blocked_gateway");
  readonly #election = new Delay("election");
  readonly #load = new Delay("shard_load");
  readonly #disk = new Delay("disk");
  readonly #follower = new Delay("follower");
  readonly #bucket = new Delay("bucket");
  readonly #quorum = new Delay("quorum");
  readonly #mirror = new Delay("mirror");
  readonly #client = new Delay("client");
  /** The time that no phase explains: a role's own work, its pauses, and the network on the way to it. */
  readonly #gateway = new Delay("gateway");
  readonly #broker = new Delay("broker");
  readonly #coordinator = new Delay("coordinator");
  readonly #controller = new Delay("controller");
  readonly #unexplained = [this.#gateway, this.#broker, this.#coordinator, this.#controller];
  readonly #all = [
    ...[this.#quota, this.#blocked, this.#election, this.#load, this.#disk, this.#follower, this.#bucket],
    ...[this.#quorum, this.#mirror, this.#client],
    ...this.#unexplained,
  ];
  /** The part of the current hop that is not attributed yet. */
  #leftMs = 0;
  /** The part of the client's requested wait that is not used yet. */
  #mayIdleMs = 0;
  #idleMs = 0;
  #queuedMs = 0;
  /** How long the consumer's earlier fetches have waited for the same download. */
  #earlierDownloadMs = 0;

  /** The phases of Kafka's request metrics. */
  queueMs = 0;
  localMs = 0;
  remoteMs = 0;
  sendMs = 0;
  /** How much longer the request took than the wait that its client had requested. */
  delayMs = 0;

  measure(call: Call, nodeId: NodeId, pause: Pause, answeredMs: number, sentMs: number): void {
    const { arrivedMs, startedMs } = call;
    for (const delay of this.#all) delay.ms = 0;
    this.#mayIdleMs = call.requestedWaitMs;
    this.#idleMs = this.#queuedMs = this.#earlierDownloadMs = 0;
    (call.heldSinceMs > 0 ? this.#quota : this.#blocked).add(startedMs - arrivedMs, nodeId);
    let ownMs = answeredMs - startedMs;
    for (let hop = call.lastEndedHop; hop !== undefined; hop = hop.predecessor) {
      ownMs -= hop.endMs - hop.startMs;
      this.#addHop(hop);
    }
    this.#gateway.add(Math.max(0, ownMs), nodeId);
    if (pause.toMs > startedMs) this.#addPause(pausedMs(pause, startedMs, answeredMs), nodeId);

    this.queueMs = this.#blocked.ms + this.#load.ms + this.#queuedMs;
    this.remoteMs = this.#idleMs + this.#follower.ms + this.#bucket.ms + this.#election.ms;
    this.remoteMs += this.#quorum.ms + this.#mirror.ms;
    this.localMs = Math.max(0, answeredMs - arrivedMs - this.#quota.ms - this.queueMs - this.remoteMs);
    this.sendMs = sentMs - answeredMs;
    this.delayMs = sentMs - arrivedMs - this.#idleMs + this.#earlierDownloadMs;

    const pausedSendMs = pausedMs(pause, answeredMs, sentMs);
    this.#blocked.add(pausedSendMs, nodeId);
    this.#client.add(this.sendMs - pausedSendMs, nodeId);
    this.#bucket.ms += this.#earlierDownloadMs;
  }

  /** The cause of the largest part of the delay. */
  mainCause(): { cause: RequestCause; nodeId: NodeId } {
    const { cause, nodeId } = this.#all.reduce((a, b) => (b.ms > a.ms ? b : a));
    return { cause, nodeId };
  }

  #addHop(hop: Hop): void {
    const { phases, nodeId } = hop;
    this.#election.add(hop.attemptMs - hop.startMs, nodeId);
    this.#leftMs = hop.endMs - hop.attemptMs;
    if (phases === undefined) this.#idle(Infinity);
    else this.#addPhases(phases, nodeId);
    (hop.kind === "mirror" ? this.#mirror : this.#ofRole(hop.role)).add(this.#leftMs, nodeId);
  }

  #ofRole(role: Hop["role"]): Delay {
    if (role === "broker") return this.#broker;
    if (role === "gateway") return this.#gateway;
    return role === "coordinator" ? this.#coordinator : this.#controller;
  }

  #addPhases(phases: Phases, nodeId: NodeId): void {
    this.#follower.add(this.#take(phases.replicationUs), phases.peerId);
    this.#disk.add(this.#take(phases.backlogUs + phases.diskUs + phases.syncUs), nodeId);
    this.#load.add(this.#take(phases.loadUs), nodeId);
    this.#queuedMs += phases.queueUs / 1_000;
    this.#idle(phases.idleUs / 1_000);
    if (phases.downloadUs + phases.downloadAgeUs > 0) {
      this.#bucket.nodeId = nodeId;
      this.#bucket.ms += this.#take(phases.downloadUs);
      this.#earlierDownloadMs = Math.max(this.#earlierDownloadMs, (phases.downloadAgeUs - phases.downloadUs) / 1_000);
    }
    const { quorumUs, verification, appendUs, peerId } = phases;
    if (quorumUs !== undefined) this.#quorum.add(this.#take(quorumUs), nodeId);
    if (verification !== undefined)
      this.#addCall(verification.totalUs, verification.phases, this.#coordinator, verification.coordinatorId);
    if (appendUs > 0 && peerId >= 0) this.#addCall(appendUs, phases.append, this.#broker, peerId);
  }

  /** Adds a call that the role has made in turn. The callee's `role` gets the time that its phases do not explain. */
  #addCall(us: number, phases: Phases | undefined, role: Delay, nodeId: NodeId): void {
    const callMs = this.#take(us);
    const restMs = this.#leftMs;
    this.#leftMs = callMs;
    if (phases !== undefined) this.#addPhases(phases, nodeId);
    role.add(this.#leftMs, nodeId);
    this.#leftMs = restMs;
  }

  /** Returns the time of a phase, as far as the hop has any left. */
  #take(us: number): number {
    const ms = Math.min(us / 1_000, this.#leftMs);
    this.#leftMs -= ms;
    return ms;
  }

  /** A wait beyond the requested time is a delay: the role has stood still. */
  #idle(ms: number): void {
    const idleMs = Math.min(ms, this.#leftMs, this.#mayIdleMs);
    this.#leftMs -= idleMs;
    this.#mayIdleMs -= idleMs;
    this.#idleMs += idleMs;
  }

  /** A reply that waited while this process stood still looks late, although its sender was not. */
  #addPause(ms: number, nodeId: NodeId): void {
    for (const delay of this.#unexplained) {
      const movedMs = Math.min(ms, delay.ms);
      delay.ms -= movedMs;
      ms -= movedMs;
      this.#blocked.add(movedMs, nodeId);
    }
  }
}
