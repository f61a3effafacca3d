// A commit record is a small JSON document in the store, not a Kafka record. It states how far one topic partition has been
// written. partition-writer.ts describes the protocol.
import { randomUUID } from "node:crypto";
import { ConfigError } from "@moldau/connect";
import type { FileStore } from "../stores/file-store";

export interface PendingFile {
  readonly folder: string;
  /** The name of the file that is written last, after its keys and headers. */
  readonly name: string;
  /** The offsets of the file's records, as runs of consecutive offsets in the encoding of `OffsetRuns`. */
  readonly offsets: readonly number[];
}

/** Every record below `nextOffset` is in the store, except the records of pending files that do not exist. */
export interface Commit {
  readonly nextOffset: number;
  /** No record below `nextOffset` has a later timestamp, unless the topic was recreated. */
  readonly timestampMsMax: number;
  /**
   * The timestamp of the record before `nextOffset`, and the key of the latest file. They reveal a recreated topic and deleted
   * files. Commit records of release 0.4 lack them, and those checks are then skipped.
   */
  readonly last?: { readonly timestampMs: number; readonly file: string } | undefined;
  readonly pending: readonly PendingFile[];
}

interface Document extends Commit {
  readonly version: 1;
  /**
   * A random ID of the writing task. With `sequence`, it makes each document differ from all others, because a store's version
   * can be a hash.
   */
  readonly writer: string;
  readonly sequence: number;
}

const NO_COMMIT: Commit = { nextOffset: 0, timestampMsMax: -1, pending: [] };

/** The commit record of one topic partition. Its conditional writes let only one task continue from each commit. */
export class CommitLog {
  private readonly writer = randomUUID();
  private sequence = 0;
  private storeVersion: string | null = null;

  constructor(
    private readonly store: FileStore,
    private readonly key: string,
  ) {}

  async read(): Promise<Commit> {
    const found = await this.store.getVersioned(this.key);
    this.storeVersion = found?.version ?? null;
    return found ? this.parse(found.bytes) : NO_COMMIT;
  }

  /** @throws Error if another task has committed since `read`, so that the worker restarts this one */
  async write(commit: Commit): Promise<void> {
    const { store, key, writer } = this;
    const document: Document = { version: 1, writer, sequence: ++this.sequence, ...commit };
    const bytes = Buffer.from(JSON.stringify(document));
    let version = await store.swap(key, bytes, this.storeVersion);
    if (version === undefined) {
      // An earlier write of this task may have taken effect although it failed.
      const found = await store.getVersioned(key);
      if (found && this.parse(found.bytes).writer === writer) version = await store.swap(key, bytes, found.version);
    }
    if (version === undefined) {
      throw new Error(
        `Another task has changed ${key} in ${store.location}. If this repeats, two clusters run a connector with this name: give each its own topics.dir.`,
      );
    }
    this.storeVersion = version;
  }

  private parse(bytes: Buffer): Document {
    try {
      const document = JSON.parse(bytes.toString()) as Document;
      const isValid =
        Number.isSafeInteger(document.nextOffset) && document.pending.every((file) => file.offsets.length);
      if (document.version === 1 && isValid) return document;
    } catch {
      // Reported below.
    }
    throw new ConfigError(
      `${this.key} in ${this.store.location} is damaged, or from a later version. Deleting it can duplicate the latest records.`,
    );
  }
}
