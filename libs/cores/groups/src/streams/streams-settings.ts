/** The settings that a group can override with the keys `streams.*`. The node's keys `group.streams.*` are the defaults. */
export interface StreamsSettings {
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** How long an empty group waits for further members before its first assignment. */
  readonly initialRebalanceDelayMs: number;
  readonly numStandbyReplicas: number;
  /** Keys of the client tags across whose values the replicas of a task are spread. */
  readonly rackAwareAssignmentTags: readonly string[];
}

interface SettingSources {
  readonly config: { readonly groupStreams: StreamsSettings };
  readonly cluster: { overrides(groupId: string): { readonly streams?: Partial<StreamsSettings> } };
}

export function streamsSettingsOf({ config, cluster }: SettingSources, groupId: string): StreamsSettings {
  return { ...config.groupStreams, ...cluster.overrides(groupId).streams };
}

/** The settings whose change needs a new assignment, as Kafka stores them in the group's record. */
export function assignmentConfigsOf(settings: StreamsSettings): { key: string; value: string }[] {
  const tags = settings.rackAwareAssignmentTags.join(",");
  return [
    { key: "num.standby.replicas", value: String(settings.numStandbyReplicas) },
    ...(tags === "" ? [] : [{ key: "rack.aware.assignment.tags", value: tags }]),
  ];
}
