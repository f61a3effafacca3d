import { join } from "node:path";
import { KafkaError, NO_NODE, type NodeId, type Uuid } from "@moldau/base";
import type { HealthFinding } from "@moldau/extensions";
import type { RoleContext } from "@moldau/host";
import { isDemoted, type MetadataImage } from "@moldau/metadata";
import { type LogStore, parsePartitionDirectory } from "@moldau/segment-store";
import { finding } from "@moldau/problems";
import type { AppliedMetadata } from "./applied-metadata";

const CALL_TIMEOUT_MS = 2_000;

interface Stray {
  readonly path: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly highWatermark: number;
  /** The epoch of its last committed record; undefined if it has none. */
  readonly leaderEpoch: number | undefined;
}

/**
 * Handles stray logs: logs that a restarted broker finds on its disks, although their replicas are no longer assigned to it. Each
 * is renamed to `-stray` (KIP-858), and deleted once its committed records are safely elsewhere: all replicas of the partition
 * are in sync, and the leader's log includes those records.
 * An operator decides about the others. The metadata may lack a topic because they are outdated, so its logs are deleted at once only if
 * its deletion is proven.
 */
export class StrayLogs {
  readonly #context: RoleContext<"broker">;
  readonly #store: LogStore;
  readonly #applied: AppliedMetadata;
  readonly #waiting = new Set<Stray>();
  /** False once a search has found no stray log, so that large directories are not listed again. */
  #mayExist = true;

  constructor(context: RoleContext<"broker">, store: LogStore, applied: AppliedMetadata) {
    this.#applied = applied;
    this.#context = context;
    this.#store = store;
  }

  async add(topicId: Uuid, partition: number): Promise<void> {
    const { observer, telemetry } = this.#context;
    const log = this.#store.log(topicId, partition);
    if (log === undefined) return;
    if (log.logEndOffset === 0) return this.#store.deleteLog(topicId, partition);
    const { highWatermark } = log;
    const leaderEpoch = log.epochForOffset(highWatermark - 1);
    const isKnown = observer.image.partition(topicId, partition) !== undefined;
    const path = await this.#store.setAside(topicId, partition);
    if (path === undefined) return;
    this.#mayExist = true;
    const stray = { path, topicId, partition, highWatermark, leaderEpoch };
    if (isKnown) this.#waiting.add(stray);
    else if (this.#applied.provesDeletionOf(topicId)) this.#delete(stray);
    else telemetry.log.warn({ path }, "the cluster does not know this log's topic; delete it if it is not needed");
  }

  /** Deletes the logs that have become redundant. Call this periodically. */
  async review(): Promise<void> {
    const { image } = this.#context.observer;
    const byLeader = new Map<NodeId, Stray[]>();
    for (const stray of this.#waiting) {
      if (!image.topicsById.has(stray.topicId)) this.#delete(stray);
      const leader = leaderIfAllInSync(image, stray);
      if (leader === NO_NODE) continue;
      if (!byLeader.has(leader)) byLeader.set(leader, []);
      byLeader.get(leader)!.push(stray);
    }
    await Promise.all([...byLeader].map(([leader, strays]) => this.#compare(image, leader, strays)));
  }

  /** Reads the directories, because an operator may have deleted logs, and earlier starts may have left some. */
  async findings(): Promise<HealthFinding[]> {
    if (!this.#mayExist) return [];
    this.#mayExist = false;
    const { disk, nodeId } = this.#context;
    const paths: string[] = [];
    for (const { path, offline } of this.#store.directories()) {
      const entries = offline ? [] : await disk.list(path).catch(() => []);
      for (const { name } of entries)
        if (parsePartitionDirectory(name)?.state === "stray") paths.push(join(path, name));
    }
    if (paths.length === 0) return [];
    this.#mayExist = true;
    return [finding("stray-logs", { subject: String(nodeId), paths })];
  }

  async #compare(image: MetadataImage, leader: NodeId, strays: readonly Stray[]): Promise<void> {
    const { peers, nodeId, telemetry } = this.#context;
    const partitions = strays.map(({ topicId, partition, leaderEpoch = -1 }) => {
      return { topicId, partition, leaderEpoch, currentLeaderEpoch: image.partition(topicId, partition)!.leaderEpoch };
    });
    try {
      const call = { traceparent: "", deadlineMs: CALL_TIMEOUT_MS, callerNodeId: nodeId };
      const reply = await peers.broker(leader).epochEnds({ replicaId: -1, partitions }, call);
      for (const [index, end] of reply.partitions.entries()) {
        if (end.errorCode !== KafkaError.NONE) continue;
        const stray = strays[index]!;
        const { path, leaderEpoch, highWatermark } = stray;
        if (leaderEpoch === undefined || (end.leaderEpoch === leaderEpoch && end.endOffset >= highWatermark)) {
          this.#delete(stray);
        } else {
          this.#waiting.delete(stray);
          telemetry.log.warn({ path, leader }, "keeping a stray log, because the leader may lack its records");
        }
      }
    } catch (error) {
      telemetry.log.debug({ err: error, leader }, "cannot compare stray logs with their leader");
    }
  }

  #delete(stray: Stray): void {
    this.#waiting.delete(stray);
    this.#context.telemetry.log.info({ path: stray.path }, "deleting the log of a replica that is no longer needed");
    this.#store.deleteStray(stray.path);
  }
}

/**
 * Returns the partition's leader if all its replicas are in sync, and none is demoted for damage or a full disk. Otherwise
 * returns `NO_NODE`.
 */
function leaderIfAllInSync(image: MetadataImage, { topicId, partition }: Stray): NodeId {
  const state = image.partition(topicId, partition);
  if (state === undefined) return NO_NODE;
  const isSound = (id: NodeId) => state.isr.includes(id) && !isDemoted(image, topicId, state, id);
  return state.replicas.every((id) => state.adding.includes(id) || isSound(id)) ? state.leader : NO_NODE;
}
