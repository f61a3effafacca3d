import type { Clock, NodeId } from "@moldau/base";
import type { ForeignController, RaftAck, RaftEnvelope } from "@moldau/contracts";
import { tooOldText } from "@moldau/metadata";
import { judgeSender, type LogIdentity, type RaftMessage, type RaftState } from "@moldau/raft";
import type { LogHistory } from "./log-history";
import { conflictText, PeerHistories } from "./peer-histories";

/** The fields of an envelope that identify the sender's log. */
export type Credentials = Pick<RaftEnvelope, "clusterId" | "identity">;

export interface HistoryGuardOptions {
  readonly state: RaftState;
  readonly history: LogHistory;
  readonly clusterId: string;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly log: { error(fields: object, message: string): void };
}

/**
 * Drops Raft messages from controllers whose log is unrelated to this one, and remembers their senders. Raft assumes that
 * entries with the same index and term are equal, which is false for two logs that were created separately, for example on
 * empty volumes. Each log therefore has a random *history id*, and each message carries the *identity* of its sender's log:
 * that id, and whether the log has data. A message without it is from a controller that is too old, and is dropped too.
 */
export class HistoryGuard {
  /** "" until the first entry of a new log is committed. */
  clusterId: string;
  readonly peers: PeerHistories;

  constructor(private readonly options: HistoryGuardOptions) {
    this.clusterId = options.clusterId;
    this.peers = new PeerHistories(options.clock);
  }

  get identity(): LogIdentity {
    return this.options.history.at(this.options.state.commit).identity;
  }

  credentials(): Credentials {
    return { clusterId: this.clusterId, identity: this.identity };
  }

  /** The response to a message that must be dropped; undefined if Raft may handle it. */
  rejection({ from, clusterId, identity }: RaftEnvelope, message: RaftMessage): RaftAck | undefined {
    const { state, history } = this.options;
    if (identity === undefined) {
      if (this.peers.noteTooOld(from)) this.options.log.error({ nodeId: from }, tooOldText(`Controller ${from}`));
      return {};
    }
    const verdict = judgeSender({ log: state.log, ...history.at(state.commit) }, identity, message);
    const isOtherCluster = clusterId !== this.clusterId && clusterId !== "" && this.clusterId !== "";
    if (verdict === "foreign" || isOtherCluster) {
      this.onForeign({ nodeId: from, clusterId, historyId: identity.historyId });
      return { rejectedBy: this.#own() };
    }
    this.peers.noteRelated(from, { isEmpty: !identity.hasData });
    return verdict === "ignore" ? {} : undefined;
  }

  onForeign(peer: ForeignController): void {
    const isNews = this.peers.noteForeign(peer);
    if (isNews) this.options.log.error({ ...peer }, conflictText(this.#own(), this.peers.foreign()));
  }

  conflict(): string | undefined {
    const others = this.peers.foreign();
    return others.length === 0 ? undefined : conflictText(this.#own(), others);
  }

  tooOldControllers(): NodeId[] {
    return this.peers.tooOld();
  }

  /** The controllers without metadata, including this one, in ascending order. */
  emptyControllers(): NodeId[] {
    const own = this.identity.hasData ? [] : [this.options.state.nodeId];
    return [...own, ...this.peers.empty()].sort((a, b) => a - b);
  }

  #own(): ForeignController {
    return { nodeId: this.options.state.nodeId, clusterId: this.clusterId, historyId: this.identity.historyId };
  }
}
