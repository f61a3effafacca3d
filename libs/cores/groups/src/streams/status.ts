/** A condition that keeps an application from running normally. Unlike an error, it leaves the member in the group. */
export interface Status {
  readonly statusCode: number;
  readonly statusDetail: string;
}

/** Source: StreamsGroupHeartbeatResponse.json. */
export const StatusCode = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const;

const NAMED_MAX = 3;
/** A string of the protocol has at most 32,767 bytes, and a character takes up to three. */
const TEXT_MAX = 4_000;

/** Shortens a status detail or an error message, which may repeat names that a client has chosen. */
export function shortenText(text: string): string {
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}...` : text;
}

/** Lists the first few topics of a status. */
export function summarizeTopics(topics: readonly string[]): string {
  const more = topics.length > NAMED_MAX ? ` and ${topics.length - NAMED_MAX} additional topics` : "";
  return topics.slice(0, NAMED_MAX).join(", ") + more;
}
