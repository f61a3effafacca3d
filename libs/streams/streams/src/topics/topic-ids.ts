export interface TopicIds {
  readonly topicId: string;
  readonly formerTopicIds?: readonly string[] | undefined;
}

/**
 * The ids by which commits may name a topic. A failback that replaces a topic keeps its offsets valid. Local state is valid
 * only for the current id, because it may include records that the failback has removed.
 */
export function idsOf({ topicId, formerTopicIds = [] }: TopicIds): string[] {
  return [...formerTopicIds, topicId];
}
