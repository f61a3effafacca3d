/** A small document, with the version that `swap` expects. */
export interface Versioned {
  readonly bytes: Buffer;
  readonly version: string;
}

/**
 * What the sink needs of a store. Failures are a `RetriableError` or a `ConfigError`. A write that fails may still
 * take effect, but never in part.
 */
export interface FileStore {
  /** The store's location, for messages. It contains no credentials. */
  readonly location: string;
  /** Creates or replaces a file, which is durable when the call resolves. */
  put(key: string, bytes: Uint8Array): Promise<void>;
  exists(key: string): Promise<boolean>;
  /** Whether anything is below the folder, whose key ends with a slash. */
  hasFiles(folder: string): Promise<boolean>;
  getVersioned(key: string): Promise<Versioned | undefined>;
  /** Writes a document if it has the version `expected` (null: if it is absent). Returns the new version if it did. */
  swap(key: string, bytes: Uint8Array, expected: string | null): Promise<string | undefined>;
  /** Deletes a document, or all documents in a folder if the key ends with a slash. */
  deleteDocuments(key: string): Promise<void>;
  close(): void;
}

export interface Target {
  readonly store: FileStore;
  /** Whether the name of a file has its last offset too, as in Confluent's HDFS sink. */
  readonly namesLastOffset?: boolean;
}
