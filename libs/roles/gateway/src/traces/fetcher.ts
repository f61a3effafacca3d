// What a gateway remembers of a connection in order to name the group of its deliveries.

interface Partition {
  readonly topicName: string;
  readonly partition: number;
}

export interface Fetched {
  partitions(): readonly Partition[];
}

interface Member {
  readonly groupId: string;
  readonly memberId: string;
}

export interface TopicReading {
  /** The partitions of which the connection has received sampled records. */
  readonly delivered: Set<number>;
  member?: Member | undefined;
  lookup?: Promise<unknown>;
  nextLookupMs: number;
}

/** A connection that has sent a Fetch request. */
export interface Fetcher {
  /** The open connections to the same node with the same client id and host, including this one. */
  readonly namesakes: Set<Fetcher>;
  lastFetch: Fetched;
  topics?: Map<string, TopicReading>;
}
