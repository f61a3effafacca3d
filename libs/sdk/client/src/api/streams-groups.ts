// Public types for streams groups (KIP-1071).

/** Tasks of one subtopology. A task processes the partition with its number of each input topic of the subtopology. */
export interface StreamsTasks {
  subtopologyId: string;
  partitions: number[];
}

export interface StreamsAssignment {
  active: StreamsTasks[];
  standby: StreamsTasks[];
  warmup: StreamsTasks[];
}

/** A repartition or changelog topic. `partitions` is 0 while the source topics do not determine it. */
export interface StreamsInternalTopic {
  name: string;
  partitions: number;
}

export interface StreamsSubtopology {
  subtopologyId: string;
  sourceTopics: string[];
  repartitionSinkTopics: string[];
  repartitionSourceTopics: StreamsInternalTopic[];
  changelogTopics: StreamsInternalTopic[];
}

export interface StreamsGroupMember {
  memberId: string;
  memberEpoch: number;
  instanceId: string | null;
  clientId: string;
  host: string;
  /** The application instance; each of its threads is a member. */
  processId: string;
  /** The instance's `application.server`. */
  endpoint: { host: string; port: number } | null;
  clientTags: Record<string, string>;
  tasks: StreamsAssignment;
  targetTasks: StreamsAssignment;
  /** The input partitions of the member's active tasks. */
  assignment: { topic: string; partitions: number[] }[];
}

export interface StreamsGroupDescription {
  groupId: string;
  /** Empty, NotReady, Assigning, Reconciling or Stable. */
  state: string;
  coordinator: number;
  /** Empty if the cluster is too old to report it. */
  assignor: string;
  groupEpoch: number;
  targetAssignmentEpoch: number;
  topologyEpoch: number;
  subtopologies: StreamsSubtopology[];
  members: StreamsGroupMember[];
}
