import { resolve } from "node:path";
import { BoundedMap, KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { ownMovesOf, partitionKey } from "@moldau/metadata";
import { ReplicationThrottle, StrictThrottle } from "@moldau/partition";
import { futureDirectory, rewindCopy, StorageError, type LogStore } from "@moldau/segment-store";
import { Semaphore } from "@moldau/timers";
import type { DirectoryAssignments } from "./directory-assignments";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { Partitions } from "../partitions/partitions";
import { BALANCER_RATE } from "../replication/replication-throttles";
import { ReplicaMove, type ReplicaMoveOptions } from "./replica-move";

const RATE = "replica.alter.log.dirs.io.max.bytes.per.second";

/** The most future replicas whose requested directories are remembered; the oldest are forgotten. */
const PREFERRED_MAX = 10_000;

/**
 * Moves replicas between the log directories of this broker (AlterReplicaLogDirs). A move copies the log to a future log in
 * the target directory, which then replaces it. A request for a replica that the broker does not have yet is remembered, and
 * decides where its log is created. Moves that the cluster's balancer has started have a throttle of their own.
 * Source: KIP-113; ReplicaManager.alterReplicaLogDirs.
 */
export class DirectoryMoves {
  readonly #context: RoleContext<"broker">;
  readonly #store: LogStore;
  readonly #partitions: Partitions;
  readonly #options: ReplicaMoveOptions;
  readonly #throttle: ReplicationThrottle;
  readonly #balancerThrottle = new StrictThrottle();
  readonly #moves = new Map<HostedPartition, ReplicaMove>();
  /** The directory for a replica that this broker does not have yet, by `topic-partition`. */
  readonly #preferred = new BoundedMap<string, string>(PREFERRED_MAX);
  /** Requests are handled one at a time. */
  readonly #requests = new Semaphore(1);
  #stopped = false;

  constructor(
    context: RoleContext<"broker">,
    store: LogStore,
    partitions: Partitions,
    assignments: DirectoryAssignments,
  ) {
    const { config } = context;
    this.#context = context;
    this.#store = store;
    this.#partitions = partitions;
    const window = {
      samples: config.number("alter.log.dirs.replication.quota.window.num"),
      sampleMs: config.number("alter.log.dirs.replication.quota.window.size.seconds") * 1000,
    };
    this.#throttle = new ReplicationThrottle(window);
    const throttleOf = (hosted: HostedPartition) =>
      ownMovesOf(context.observer.image).get(partitionKey(hosted))?.local ? this.#balancerThrottle : this.#throttle;
    const turns = new Semaphore(store.directories().length);
    this.#options = { context, store, assignments, throttleOf, turns };
    this.configure();
  }

  /** Applies the configured rate. */
  configure(): void {
    const rate = this.#context.config.number(RATE);
    this.#throttle.limit = rate <= Number.MAX_SAFE_INTEGER ? rate : Infinity;
    this.#balancerThrottle.limit = Math.min(this.#throttle.limit, this.#context.config.number(BALANCER_RATE));
  }

  /** The replica's move, if it has one. */
  of(hosted: HostedPartition): ReplicaMove | undefined {
    return this.#moves.get(hosted);
  }

  /**
   * Moves a replica to the directory, or cancels its move if it is there already.
   * - NONE: the move has begun, or the replica is there.
   * - LOG_DIR_NOT_FOUND: this broker has no such log directory.
   * - KAFKA_STORAGE_ERROR: the directory, or the replica, is offline.
   * - INVALID_TOPIC_EXCEPTION: the topic's name is too long for the name of the copy's directory.
   * - REPLICA_NOT_AVAILABLE: this broker has no such replica; if it gets one, it will be created in that directory.
   */
  alter(replica: { topic: string; partition: number; path: string }): Promise<KafkaErrorCode> {
    return this.#requests.run(async () => {
      const error = await this.#alter(replica).catch((failure: unknown) => {
        if (!(failure instanceof StorageError)) throw failure;
        this.#context.telemetry.log.warn(
          { err: failure, ...replica },
          "cannot move a replica to another log directory",
        );
        return failure.code;
      });
      return error;
    });
  }

  /** Returns and forgets the directory that was requested for a new replica. */
  takePreferred(topic: string, partition: number): string | undefined {
    const name = `${topic}-${partition}`;
    const path = this.#preferred.get(name);
    this.#preferred.delete(name);
    return path;
  }

  /** Call this when a replica was opened: continues a move that a stop interrupted. */
  async resume(hosted: HostedPartition): Promise<void> {
    const copy = this.#store.futureLog(hosted.topicId, hosted.partition);
    if (!copy || this.#stopped) return;
    await rewindCopy(copy);
    this.#start(hosted, new ReplicaMove(this.#options, hosted, copy));
  }

  /** Call this when the replica's metadata changed. */
  note(hosted: HostedPartition): void {
    this.#moves.get(hosted)?.wake();
  }

  /** Ends the replica's move, because the replica is removed or a directory has failed. */
  async end(hosted: HostedPartition): Promise<void> {
    await this.#moves.get(hosted)?.end();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all([...this.#moves.values()].map((move) => move.end()));
  }

  async #alter({ topic, partition, path }: { topic: string; partition: number; path: string }) {
    const directory = this.#store.directories().find((each) => each.path === resolve(path));
    if (!directory) return KafkaError.LOG_DIR_NOT_FOUND;
    if (directory.offline) return KafkaError.KAFKA_STORAGE_ERROR;
    // The zeros stand in for the unique id in the directory's name, of which only the length matters here.
    if (futureDirectory(topic, partition, "0".repeat(32)) === undefined) return KafkaError.INVALID_TOPIC_EXCEPTION;
    const topicId = this.#context.observer.image.topicsByName.get(topic)?.id;
    if (topicId !== undefined) await this.#partitions.openingOf(topicId, partition);
    const hosted = topicId === undefined ? undefined : this.#partitions.get(topicId, partition);
    if (topicId === undefined || !hosted) {
      const address = topicId === undefined ? undefined : { topicId, partition };
      if (address && this.#partitions.absence(address) === KafkaError.KAFKA_STORAGE_ERROR) {
        return KafkaError.KAFKA_STORAGE_ERROR;
      }
      this.#prefer(`${topic}-${partition}`, directory.path);
      return KafkaError.REPLICA_NOT_AVAILABLE;
    }
    const move = this.#moves.get(hosted);
    if (move && move.target !== directory.path) {
      await move.end();
      await this.#store.dropFutureLog(topicId, partition);
    }
    if (hosted.replica.state.role === "offline" && hosted.replica.state.error === KafkaError.KAFKA_STORAGE_ERROR) {
      return KafkaError.KAFKA_STORAGE_ERROR;
    }
    if (hosted.log.directory === directory.path || this.#moves.has(hosted) || this.#stopped) return KafkaError.NONE;
    const copy = await this.#store.createFutureLog(topicId, partition, directory.path);
    // The metadata may have removed the replica meanwhile.
    if (hosted.isRemoved) await this.#store.dropFutureLog(topicId, partition);
    else this.#start(hosted, new ReplicaMove(this.#options, hosted, copy));
    return KafkaError.NONE;
  }

  #prefer(name: string, path: string): void {
    this.#preferred.set(name, path);
  }

  #start(hosted: HostedPartition, move: ReplicaMove): void {
    this.#moves.set(hosted, move);
    void move
      .run()
      .catch((error: unknown) => this.#context.fatal(error as Error))
      .finally(() => {
        if (this.#moves.get(hosted) === move) this.#moves.delete(hosted);
      });
  }
}
