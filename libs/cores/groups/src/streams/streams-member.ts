import { compareText } from "@moldau/base";
import { NO_TASKS, type TaskId, type Tasks } from "./tasks";

export interface KeyValue {
  readonly key: string;
  readonly value: string;
}

/** What a member reports about itself. A member is one thread of an application instance. */
export interface MemberMetadata {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly topologyEpoch: number;
  /** The application instance. Its members share a state directory, so only one of them can have a given task. */
  readonly processId: string;
  /** The instance's `application.server`, for interactive queries. */
  readonly userEndpoint: { readonly host: string; readonly port: number } | null;
  /** Sorted by key. */
  readonly clientTags: readonly KeyValue[];
}

/** The transitions are in `reconcile.ts`. Unknown is a state that a later release has written. */
export type MemberState = "Stable" | "UnrevokedTasks" | "UnreleasedTasks" | "Unknown";

/** How far a member has come towards its target assignment. */
export interface CurrentAssignment {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  readonly assigned: Tasks;
  readonly pendingRevocation: Tasks;
  /** The member epoch at which the member received each active task, including those pending revocation. */
  readonly assignmentEpochs: ReadonlyMap<TaskId, number>;
}

export interface StreamsMember {
  readonly memberId: string;
  readonly metadata: MemberMetadata;
  readonly current: CurrentAssignment;
}

/** The sum of the changelog offsets that an instance has on its disk for each task, and the sum of the changelogs' ends. */
export interface TaskOffsets {
  readonly offsets: ReadonlyMap<TaskId, number>;
  readonly endOffsets: ReadonlyMap<TaskId, number>;
}

export const NEW_METADATA: MemberMetadata = {
  instanceId: null,
  rackId: null,
  clientId: "",
  clientHost: "",
  rebalanceTimeoutMs: -1,
  topologyEpoch: -1,
  processId: "",
  userEndpoint: null,
  clientTags: [],
};

export const NEW_ASSIGNMENT: CurrentAssignment = {
  memberEpoch: 0,
  previousMemberEpoch: -1,
  state: "Stable",
  assigned: NO_TASKS,
  pendingRevocation: NO_TASKS,
  assignmentEpochs: new Map(),
};

/** Copies metadata in a canonical order and without unknown tags, so that equal metadata has equal JSON. */
export function copyMetadata(metadata: MemberMetadata): MemberMetadata {
  const { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, topologyEpoch, processId } = metadata;
  const { userEndpoint, clientTags } = metadata;
  return {
    instanceId,
    rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    topologyEpoch,
    processId,
    userEndpoint: userEndpoint && { host: userEndpoint.host, port: userEndpoint.port },
    clientTags: copyKeyValues(clientTags),
  };
}

export function copyKeyValues(list: readonly KeyValue[]): KeyValue[] {
  return list.map(({ key, value }) => ({ key, value })).sort((a, b) => compareText(a.key, b.key));
}

export function isReconciledTo({ state, memberEpoch }: CurrentAssignment, targetEpoch: number): boolean {
  return state === "Stable" && memberEpoch === targetEpoch;
}
