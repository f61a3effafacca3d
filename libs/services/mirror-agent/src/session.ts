import type { MirrorNote } from "@moldau/extensions";
import type { Mirror } from "@moldau/metadata";
import type { LocalCluster } from "./local-cluster";
import type { Source } from "./source/source";

/** One mirror at one gateway, until the mirror is deleted, its connection settings change, or the gateway stops. */
export interface Session {
  readonly name: string;
  /** The mirror from the newest metadata. */
  readonly mirror: Mirror;
  readonly source: Source;
  readonly local: LocalCluster;
  /** Aborted when the session ends. */
  readonly signal: AbortSignal;
}

/**
 * One round of periodic work, which returns the notes for the mirror's status. One gateway runs it, but two may do so
 * while the metadata change. A rejection becomes a note, and the next round is the retry.
 */
export type Task = () => Promise<MirrorNote[]>;
