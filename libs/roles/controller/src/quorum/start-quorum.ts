import { join } from "node:path";
import { assert, randomUuid, type Clock, type NodeId, type Random } from "@moldau/base";
import { QuorumDefinition } from "@moldau/contracts";
import type { Disk } from "@moldau/disk";
import { configurationOf, createRaft, staticVoter, type RaftSettings, type RaftState } from "@moldau/raft";
import type { ControllerAddress, ServiceRegistry } from "@moldau/rpc";
import { clusterExists } from "./discovery";
import { LOG_END_FILE } from "./log-end-file";
import { QuorumMember, type QuorumLog, type QuorumPeers } from "./member";
import type { Quorum } from "./quorum";
import { QuorumStorage } from "./storage";

/** The directory of the metadata log in `metadata.log.dir`, as in Kafka. */
export const METADATA_LOG_DIRECTORY = "__cluster_metadata-0";

export interface QuorumOptions {
  nodeId: NodeId;
  /** `controller.quorum.voters`, including this node; with `dynamic`, `moldau.controller.initial.voters`, with or without this node. */
  voters: readonly ControllerAddress[];
  /**
   * If the voters are in the log and may change (KIP-853): this node's address, and the ids under which `peers` knows the addresses in
   * `controller.quorum.bootstrap.servers`.
   */
  dynamic?: { self: ControllerAddress; bootstrap: readonly NodeId[] };
  /** `metadata.log.dir`. The log is in its subdirectory `__cluster_metadata-0`. */
  dir: string;
  disk: Disk;
  /** "" if it is unknown, and so not checked: the first active controller of a new cluster chooses it. */
  clusterId: string;
  peers: QuorumPeers;
  services: ServiceRegistry;
  clock: Clock;
  random: Random;
  log: QuorumLog;
  /** Called when the quorum has failed and stopped, for example because of its disk or a violated invariant. */
  fatal: (error: Error) => void;
  /**
   * Length of a tick, 50 by default: heartbeats every 200 ms (4 ticks), elections after 1–2 s without one (20–40 ticks). An election
   * starts only after five late heartbeats in a row, so that a busy machine does not cause one. A process counts its own ticks, so it
   * does not start an election immediately after a pause.
   */
  tickMs?: number;
  raft?: Partial<RaftSettings>;
  /** Size at which a new file of the log is started; 16 MiB by default. */
  segmentBytes?: number;
}

/**
 * Opens the log and joins the quorum. Register the listeners before you await anything else: they are called from the next turn of the
 * event loop on.
 * @throws QuorumStorageError if the directory cannot be used; the message says what to do
 */
export async function startQuorum(options: QuorumOptions): Promise<Quorum> {
  let isInitialVoter = options.voters.some((voter) => voter.id === options.nodeId);
  assert(
    isInitialVoter || options.dynamic !== undefined,
    `node ${options.nodeId} is not among controller.quorum.voters`,
  );
  const opened = await QuorumStorage.open({
    disk: options.disk,
    directory: join(options.dir, METADATA_LOG_DIRECTORY),
    nodeId: options.nodeId,
    clusterId: options.clusterId,
    segmentBytes: options.segmentBytes ?? 16 * 1024 * 1024,
    newDirectoryId: () => randomUuid(options.random),
    recoverIfNew: isInitialVoter && options.voters.length > 1,
    hasOtherVoters: () => configurationOf(state).voters.some(({ id }) => id !== options.nodeId),
  });
  for (const problem of opened.damage) {
    options.log.error({ problem }, "the metadata log is damaged; the affected files are kept with the suffix .damaged");
  }
  if (opened.lostEnd) {
    options.log.error(
      {
        lastIndex: opened.entries.at(-1)?.index ?? opened.snapshot?.metadata.index ?? 0,
        lostIndex: opened.lostEnd.index,
      },
      "entries of the metadata log are missing; this controller votes only for one that has them, and gets them from it. If all " +
        `controllers run and none is elected, delete the file ${LOG_END_FILE} of each to continue with the longest remaining log`,
    );
  }
  if (opened.hardState.recovering) {
    options.log.warn(
      { directory: join(options.dir, METADATA_LOG_DIRECTORY) },
      "this controller's metadata log is empty: it votes as soon as all other voters confirm that the cluster is new, or a leader has sent it the log. " +
        "If most controllers have lost their disks, run moldau recover-quorum",
    );
  }
  if (opened.tornBytes > 0) {
    options.log.warn({ bytes: opened.tornBytes }, "removed an incomplete write at the end of the metadata log");
  }
  const isNew = opened.hardState.term === 0 && opened.entries.length === 0 && opened.snapshot === undefined;
  if (isInitialVoter && isNew && options.voters.length === 1 && options.dynamic !== undefined) {
    isInitialVoter = !(await clusterExists({ ...options.dynamic, peers: options.peers, clusterId: options.clusterId }));
    if (!isInitialVoter)
      options.log.info({}, "this controller's metadata log is empty, but the cluster already exists: joining it");
  }
  const state: RaftState = createRaft({
    nodeId: options.nodeId,
    directoryId: opened.directoryId,
    initialVoters: isInitialVoter ? options.voters.map(({ id }) => staticVoter(id)) : [],
    hardState: opened.hardState,
    snapshot: opened.snapshot?.metadata,
    entries: opened.entries,
    lostEnd: opened.lostEnd,
    random: options.random.next(),
    settings: options.raft,
  });
  const member = new QuorumMember({
    state,
    storage: opened.storage,
    snapshot: opened.snapshot,
    voters: options.voters,
    dynamic: options.dynamic,
    clusterId: options.clusterId,
    peers: options.peers,
    services: options.services,
    clock: options.clock,
    random: options.random,
    log: options.log,
    fatal: options.fatal,
    tickMs: options.tickMs ?? 50,
  });
  options.services.offer(QuorumDefinition, {
    step: async (envelope) => member.receive(envelope),
    inspectVoter: async () => member.status(),
    reinstateVoter: ({ directoryId }) => member.reinstate(directoryId),
  });
  return member;
}
