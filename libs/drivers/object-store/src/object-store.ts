export interface CallOptions {
  /** Ends the call, including its retries, with the signal's reason. `AbortSignal.timeout` sets a deadline. */
  signal?: AbortSignal;
}

/** The part of a range that lies after the end of the object is ignored. */
export interface ByteRange {
  offset: number;
  /** Default: the rest of the object. */
  length?: number;
}

export interface ReadOptions extends CallOptions {
  range?: ByteRange;
}

export interface GetOptions extends ReadOptions {
  /**
   * Memory that the store may use for the result, if that fits. The caller gives it away, and gets it back only as the
   * `buffer` of the result.
   */
  into?: ArrayBuffer;
}

export interface ObjectEntry {
  key: string;
  sizeBytes: number;
  modifiedMs: number;
  /** The object's storage class allows reads only of a temporary copy, which has to be requested first. */
  isArchived?: boolean;
}

/** The source may reuse a chunk's memory as soon as the next chunk is requested. */
export type Body = Uint8Array | AsyncIterable<Uint8Array>;

/** `get` rejects larger objects, which `read` can stream. */
export const GET_BYTES_MAX = 1024 ** 3;

/**
 * Objects by key, in a bucket or a directory. A key has `/` between its parts. Expected failures are `ObjectStoreError`s. A write
 * that fails or is cancelled may still take effect, but never in part.
 */
export interface ObjectStore {
  /** The store's location, for messages. It contains no credentials. */
  readonly location: string;
  /** Returns undefined if the object does not exist. */
  get(key: string, options?: GetOptions): Promise<Buffer | undefined>;
  /** Streams one version of an object in bounded memory. Fails as "missing", or as "changed" if it cannot finish that version. */
  read(key: string, options?: ReadOptions): AsyncIterable<Buffer>;
  /** Creates or replaces an object, which is durable when the call resolves. */
  put(key: string, body: Body, options?: CallOptions): Promise<void>;
  /** Returns the content with the version that `swap` expects. Equal content may have an equal version. */
  getVersioned(key: string, options?: CallOptions): Promise<{ bytes: Buffer; version: string } | undefined>;
  /**
   * Writes only if the object has the version `expected`, or does not exist if that is null. Returns the new version, or undefined
   * if the object is in another state. Some S3 stores ignore the condition, which `enforcesConditions` detects.
   */
  swap(key: string, bytes: Uint8Array, options: CallOptions & { expected: string | null }): Promise<string | undefined>;
  /** Does nothing if the object does not exist. */
  delete(key: string, options?: CallOptions): Promise<void>;
  /** Deletes in batches, in no particular order. After a failure, any of the objects may be left. */
  deleteMany(keys: readonly string[], options?: CallOptions): Promise<void>;
  /**
   * The objects whose keys start with `prefix`, in no particular order. `unfinished` adds the temporary files of running or
   * interrupted writes to a directory, named `KEY.UUID.tmp`, so that the caller can delete them.
   */
  list(prefix: string, options?: CallOptions & { unfinished?: boolean }): AsyncIterable<ObjectEntry>;
  /** Closes idle connections. */
  close(): void;
}
