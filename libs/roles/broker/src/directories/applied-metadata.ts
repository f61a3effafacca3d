import { dirname, join } from "node:path";
import type { Uuid } from "@moldau/base";
import type { MetadataPosition, RegisterNodeRequest } from "@moldau/contracts";
import { readText, replaceFile } from "@moldau/disk";
import { RegistrationRefused, type RoleContext, seesOwnRegistration } from "@moldau/host";
import { bucketClaimOf, historyIdOf } from "@moldau/metadata";
import type { LogStore } from "@moldau/segment-store";

const FILE = ".moldau_applied_metadata";
const ACCEPT_KEY = "moldau.broker.accept.older.metadata";
/** A burst of metadata changes shares one write. */
const WRITE_DELAY_MS = 200;

/** The content of the file. */
interface StoredPosition extends MetadataPosition {
  /** The topics that existed at that position. Absent if the image had moved on at the write; the file then proves no deletion. */
  topicIds?: Uuid[] | undefined;
}

type StoredFile = MetadataPosition & { path: string };

/**
 * Keeps the position of the newest applied metadata in each log directory, and stops the broker if the controllers lose that
 * entry. With older metadata, it would delete the logs of newer topics, apply an older retention, and follow outdated leaders.
 *
 * The file also lists the topics of that position. If the metadata log continues from there and one of them is gone, it was deleted.
 */
export class AppliedMetadata {
  /** The operator has allowed older metadata, so neither its ISRs nor its deletions can be trusted at this start. */
  readonly acceptsOlder: boolean;
  #position: MetadataPosition | undefined;
  /** The position that the previous incarnation stored. It is cleared when the first registration is accepted. */
  #previous: StoredPosition | undefined;
  /** The topics of a position that the controller has proven to be in its log. */
  #provenTopicIds: ReadonlySet<Uuid> = new Set();
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<unknown> = Promise.resolve();
  #unsubscribe: (() => void) | undefined;
  #halt: (() => void) | undefined;

  private constructor(
    private readonly context: RoleContext<"broker">,
    private readonly store: LogStore,
  ) {
    this.acceptsOlder = context.config.boolean(ACCEPT_KEY);
  }

  static async open(context: RoleContext<"broker">, store: LogStore): Promise<AppliedMetadata> {
    const { disk, telemetry } = context;
    const applied = new AppliedMetadata(context, store);
    if (applied.acceptsOlder) {
      telemetry.log.warn(`${ACCEPT_KEY} is set; remove it when all brokers have started`);
      return applied;
    }
    const stored: StoredFile[] = [];
    for (const path of applied.#paths()) {
      const found = parse(await readText(disk, path).catch(() => ""));
      if (found === undefined) continue;
      stored.push({ path, ...found });
      if (found.offset > (applied.#previous?.offset ?? -1)) applied.#previous = found;
    }
    requireOneHistory(stored);
    if (applied.#previous !== undefined) {
      const { topicIds: _, ...position } = applied.#previous;
      applied.#position = position;
    }
    return applied;
  }

  /**
   * Call this before any other component subscribes to the metadata. After a rollback, `halt` must keep the broker from acting on
   * the current image.
   */
  follow(halt: () => void): void {
    const { observer } = this.context;
    this.#halt = halt;
    this.#unsubscribe = observer.subscribe((_, { offset, epoch }) => {
      if (observer.isRolledBack) return this.onRollback();
      if (!seesOwnRegistration(this.context)) return;
      const bucketGeneration = bucketClaimOf(observer.image)?.generation;
      const historyId = historyIdOf(observer.image);
      this.#position = { offset, epoch, checksum: observer.lastChecksum, bucketGeneration, historyId };
      this.#timer ??= setTimeout(() => this.#write(), WRITE_DELAY_MS);
    });
  }

  /**
   * Returns what the broker's registration tells the controller: its position or, if older metadata are accepted and it has
   * none yet, the latest leader epoch of each log.
   */
  describe(): Pick<RegisterNodeRequest, "appliedMetadata" | "logEpochs"> {
    if (this.#position || !this.acceptsOlder) return { appliedMetadata: this.#position };
    const logs = [...this.store.logs()].flatMap(({ topicId, partition, leaderEpochs }) =>
      topicId === undefined ? [] : [{ topicId, partition, leaderEpoch: leaderEpochs.latest()?.epoch ?? -1 }],
    );
    return { logEpochs: { logs } };
  }

  /**
   * Handles the controller's acceptance of a registration that named `position`. `isProven` means that the controller has
   * found that entry in its own log.
   */
  onAccepted(position: MetadataPosition | undefined, isProven: boolean): void {
    const previous = this.#previous;
    this.#previous = undefined;
    if (isProven && position?.offset === previous?.offset && Array.isArray(previous?.topicIds))
      this.#provenTopicIds = new Set(previous.topicIds);
  }

  /**
   * Whether the topic existed at the stored position and has been deleted since. Call this only when the metadata include
   * this run's registration, and so are newer than that position.
   */
  provesDeletionOf(topicId: Uuid): boolean {
    const { image, isRolledBack } = this.context.observer;
    return this.#provenTopicIds.has(topicId) && !isRolledBack && !image.topicsById.has(topicId);
  }

  onRollback(): void {
    this.#unsubscribe?.();
    this.#halt?.();
    this.context.fatal(
      new RegistrationRefused(
        "The controllers have lost metadata that this broker had applied, so it stops to protect its logs. " +
          "Start the controllers on their own volumes, not on empty mount points or older copies. " +
          `If the volumes are lost, stop all brokers, and start them once with ${ACCEPT_KEY}=true.`,
      ),
    );
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    if (this.#timer) this.#write();
    await this.#writing;
  }

  /** After a failure, the file keeps an earlier position, which is still true. */
  #write(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const { image, isRolledBack } = this.context.observer;
    const isCurrent = !isRolledBack && image.offset === this.#position?.offset;
    const text = JSON.stringify({ ...this.#position, topicIds: isCurrent ? [...image.topicsById.keys()] : undefined });
    const write = (path: string) => replaceFile(this.context.disk, path, text);
    this.#writing = this.#writing.then(() => Promise.allSettled(this.#paths().map(write)));
  }

  #paths(): string[] {
    return this.store.directories().flatMap(({ path, offline }) => (offline ? [] : [join(path, FILE)]));
  }
}

/**
 * The controller sees only the newest position, so the broker compares its own directories. Different histories are allowed
 * across bucket generations, because a restore begins a new history.
 */
function requireOneHistory(files: readonly StoredFile[]): void {
  const [first, ...others] = files.filter(({ historyId }) => historyId !== undefined);
  const other = others.find(
    ({ historyId, bucketGeneration }) => historyId !== first?.historyId && bucketGeneration === first?.bucketGeneration,
  );
  if (first === undefined || other === undefined) return;
  throw new RegistrationRefused(
    `${dirname(first.path)} has followed history ${first.historyId} of the metadata, but ${dirname(other.path)} history ${other.historyId}. ` +
      "Both are kept. Mount all volumes of this broker, or remove the directory of the other history from log.dirs.",
  );
}

function parse(text: string): StoredPosition | undefined {
  try {
    const position = JSON.parse(text) as StoredPosition;
    return Number.isSafeInteger(position.offset) ? position : undefined;
  } catch {
    return undefined;
  }
}
