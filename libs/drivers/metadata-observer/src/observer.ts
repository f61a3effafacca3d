import type { NodeId } from "@moldau/base";
import type { MetadataDelta, MetadataImage } from "@moldau/metadata";

export type MetadataListener = (delta: MetadataDelta, image: MetadataImage) => void;

/** The cluster's metadata in this process, kept up to date from a controller's stream. */
export interface MetadataObserver {
  /** The newest image; a new object after each update, never changed in place. */
  readonly image: MetadataImage;
  /** The last known active controller, -1 if unknown. */
  readonly leaderId: NodeId;
  /** Whether the image has ever reached the high watermark that a controller announced. */
  readonly caughtUp: boolean;
  /** The `entryChecksum` of the image's last entry; undefined after a snapshot. */
  readonly lastChecksum?: number | undefined;
  /** Whether the controllers have lost metadata that an earlier image had. It is set before the listeners get the older image. */
  readonly isRolledBack?: boolean;
  /**
   * Calls `listener` after each update, in order; the observer's `image` is already new. A late subscriber is called at once with
   * a delta from the empty image. If a listener throws, that is logged and the others are still called. Returns a function that
   * stops it.
   */
  subscribe(listener: MetadataListener): () => void;
  /** Resolves when the image includes `offset`; rejects after `timeoutMs`, or when the observer stops. */
  waitFor(offset: number, timeoutMs: number): Promise<void>;
}

/** The observer, with the methods for its owner, the host. */
export interface RunningMetadataObserver extends MetadataObserver {
  /** Connects if the observer was created with `paused`; has no effect later. */
  resume(): void;
  /** Ends the stream and rejects all waits. */
  stop(): Promise<void>;
}
