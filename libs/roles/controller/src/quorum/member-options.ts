import type { Clock, NodeId, Random } from "@moldau/base";
import type { RaftState } from "@moldau/raft";
import type { ControllerAddress, Peers, ServiceRegistry } from "@moldau/rpc";
import type { LogHistory } from "./log-history";
import type { StoredSnapshot } from "./snapshot-files";
import type { QuorumStorage } from "./storage";

/** The part of a pino logger that the quorum uses. */
export interface QuorumLog {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

/** The network services of the quorum. Without `onPeer` and `probe`, only timeouts reveal that the leader has ended. */
export type QuorumPeers = Pick<Peers, "quorum"> & Partial<Pick<Peers, "onPeer" | "probe" | "learnControllers">>;

export interface MemberOptions {
  state: RaftState;
  storage: QuorumStorage;
  snapshot: StoredSnapshot | undefined;
  /** The voters in the configuration of this process. */
  voters: readonly ControllerAddress[];
  /** If the voters are in the log and may change (KIP-853): this node's address, and the bootstrap addresses. */
  dynamic: { self: ControllerAddress; bootstrap: readonly NodeId[] } | undefined;
  clusterId: string;
  history: LogHistory;
  peers: QuorumPeers;
  services: Partial<Pick<ServiceRegistry, "onCaller">>;
  clock: Clock;
  random: Random;
  log: QuorumLog;
  fatal: (error: Error) => void;
  tickMs: number;
}
