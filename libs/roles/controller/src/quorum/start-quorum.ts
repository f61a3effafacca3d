import { join } from "node:path";
import { assert, randomUuid, type Clock, type NodeId, type Random } from "@moldau/base";
import { QuorumDefinition, type WaitingBroker } from "@moldau/contracts";
import type { Disk } from "@moldau/disk";
import { configurationOf, createRaft, staticVoter, type RaftSettings, type RaftState } from "@moldau/raft";
import type { ControllerAddress, ServiceRegistry } from "@moldau/rpc";
import { clusterExists } from "./discovery";
import { QuorumStorageError } from "./files";
import { LOG_END_FILE } from "./log-end-file";
import { type HistoryReader, LogHistory } from "./log-history";
import { QuorumMember } from "./member";
import type { QuorumLog, QuorumPeers } from "./member-options";
import type { Quorum } from "./quorum";
import { QuorumStorage } from "./storage";

/** The directory of the metadata log in `metadata.log.dir`, as in Kafka. */
export const METADATA_LOG_DIRECTORY = "__cluster_metadata-0";

/** Why a controller with an empty log waits or exits if it may not create a cluster, and what to do. */
export const CREATION_ADVICE =
  "If its volume is missing, mount it and restart the node. " +
  "To create a new cluster, run moldau kafka-storage format for each controller, and restart them";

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
  /** "" if it is unknown: the first active controller of a new cluster chooses it. */
  clusterId: string;
  readHistory: HistoryReader;
  /** If false, a controller without metadata only joins an existing quorum. Default: true. */
  mayCreate?: boolean;
  /** Returns the waiting brokers, for `moldau recover-quorum`. */
  waitingBrokers?(): WaitingBroker[];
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
 * Opens the log and joins the quorum. Register the listeners before you await anything else: they are called from the next
 * event-loop iteration on.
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
      "entries of the metadata log are missing; " +
        "this controller votes only for one that has them, and gets them from it. " +
        `If all controllers run and none is elected, delete the file ${LOG_END_FILE} of each to continue with the longest remaining log`,
    );
  }
  const history = new LogHistory(options.readHistory);
  if (opened.snapshot !== undefined) history.onSnapshot(opened.snapshot.metadata.index, opened.snapshot.bytes);
  history.append(opened.entries);
  const { mayCreate = true } = options;
  const mustJoin = !mayCreate && !history.at(0).identity.hasData;
  const knowsOthers =
    options.voters.some(({ id }) => id !== options.nodeId) || Boolean(options.dynamic?.bootstrap.length);
  if (mustJoin && !knowsOthers) {
    await opened.storage.close();
    throw new QuorumStorageError(`${options.dir}: this controller has no metadata. ${CREATION_ADVICE}.`);
  }
  if (mustJoin) {
    options.log.warn(
      { directory: options.dir },
      `this controller has no metadata, and waits for a leader of the existing cluster. ${CREATION_ADVICE}. ` +
        "If most controllers have lost their disks, run moldau recover-quorum",
    );
  } else if (opened.hardState.recovering) {
    options.log.info(
      { directory: join(options.dir, METADATA_LOG_DIRECTORY) },
      "this controller's metadata log is empty: it votes as soon as all other voters confirm that the cluster is new, or a leader has sent it the log",
    );
  }
  if (opened.tornBytes > 0) {
    options.log.warn({ bytes: opened.tornBytes }, "removed an incomplete write at the end of the metadata log");
  }
  const isNew = opened.hardState.term === 0 && opened.entries.length === 0 && opened.snapshot === undefined;
  // A sole initial voter would elect itself, and so create a new cluster. It starts as an observer instead if it may not
  // create one, or if the bootstrap servers show that the cluster exists.
  if (mustJoin && options.voters.length === 1) isInitialVoter = false;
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
    settings: { ...options.raft, mayCreateQuorum: mayCreate },
  });
  const member = new QuorumMember({
    state,
    storage: opened.storage,
    snapshot: opened.snapshot,
    voters: options.voters,
    dynamic: options.dynamic,
    clusterId: options.clusterId,
    history,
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
    inspectVoter: async () => ({ ...member.status(), waiting: { brokers: options.waitingBrokers?.() ?? [] } }),
    reinstateVoter: ({ directoryId }) => member.reinstate(directoryId),
  });
  return member;
}
