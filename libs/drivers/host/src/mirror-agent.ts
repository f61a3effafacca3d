// The contract between a gateway and the agent that runs its part of the mirrors. The agent is a Kafka client, which a
// role must not import, so the app supplies it.
import type { KafkaErrorCode, Uuid } from "@moldau/base";
import type { MirrorRequest, MirrorResponse } from "@moldau/extensions";
import type { AppendResult } from "@moldau/contracts";
import type { RoleContext } from "./role";

export type LoadMirrorAgent = () => Promise<{ startMirrorAgent: (host: MirrorAgentHost) => MirrorAgent }>;

export interface MirrorAgentHost {
  readonly context: RoleContext;
  /** Handles a request frame of Kafka's protocol in this gateway, with the permissions of a node. */
  request(frame: Uint8Array): Promise<Uint8Array>;
}

/** The client id of those requests. */
export const MIRROR_CLIENT_ID = "moldau-mirror";

export interface ForwardedWrite {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly records: Uint8Array;
}

export interface ForwardOptions {
  /** Writes with the same number keep their order. */
  readonly channel: number;
  readonly timeoutMs: number;
}

/** A topic as in a CreateTopics request. */
export interface NewTopic {
  readonly name: string;
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly configs: { name: string; value: string | null }[];
}

export type MirrorOutcome = { response: MirrorResponse } | { errorCode: KafkaErrorCode; errorMessage: string };

/** What the gateway calls when it handles the requests of a mirrored group. No method rejects. */
export interface MirroredGroups {
  /**
   * Moves a group here if it has no members at its source. Resolves with whether it may run here, after `waitMs` at
   * most.
   */
  admit(groupId: string, options: { waitMs: number; signal: AbortSignal }): Promise<boolean>;
  /**
   * Copies a group's latest offsets from the source cluster, if the group has not moved here yet. The promise resolves after a
   * short wait even if the copy is not finished.
   */
  refresh(groupId: string): Promise<void>;
  /** Copies a group's offsets back to the source cluster, if the group runs here. It waits as briefly as `refresh`. */
  writeBack(groupId: string): Promise<void>;
}

export interface MirrorAgent {
  /** Handles an administrator's request, which the gateway has authorized but not validated. */
  handle(request: MirrorRequest): Promise<MirrorOutcome>;
  /** Writes batches to their sources. A result without an error means that the batch is committed here too. */
  forward(writes: readonly ForwardedWrite[], options: ForwardOptions): Promise<AppendResult[]>;
  /** During a cut-over: creates a topic at the source, and its copy. Undefined if this cluster has to create it itself. */
  createTopic(topic: NewTopic): Promise<{ errorCode: number; errorMessage: string | null } | undefined>;
  /**
   * Describes the copying that this gateway has not finished: one text for each partition whose copy has not reached the last
   * known end offset at the source.
   */
  pendingWork(): Promise<string[]>;
  readonly groups: MirroredGroups;
  stop(): Promise<void>;
}
