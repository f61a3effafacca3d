import { KafkaError, kafkaErrorName } from "@moldau/base";

interface MemberStatus {
  readonly statusCode: number;
  readonly statusDetail: string;
}

/** An element of a CreateTopics response. */
interface TopicCreationResult {
  readonly name?: string;
  readonly errorCode?: number;
  readonly errorMessage?: string | null;
}

/** Source: StreamsGroupHeartbeatResponse.json. */
const MISSING_INTERNAL_TOPICS = 3;
const FAILURES_NAMED_MAX = 3;
/** A string of the protocol has at most 32,767 bytes, which this text shares with the coordinator's. */
const TEXT_MAX = 4_000;

/**
 * Adds to the status of a streams group's member why its internal topics were not created.
 * Source: KafkaApis.handleStreamsGroupHeartbeat.
 */
export function withCreationFailures(
  status: readonly MemberStatus[],
  results: readonly TopicCreationResult[],
): MemberStatus[] {
  const failed = results.filter(({ errorCode }) => errorCode && errorCode !== KafkaError.TOPIC_ALREADY_EXISTS);
  return status.map((each) =>
    failed.length > 0 && each.statusCode === MISSING_INTERNAL_TOPICS
      ? { ...each, statusDetail: `${each.statusDetail}; ${describeFailures(failed).slice(0, TEXT_MAX)}` }
      : each,
  );
}

function describeFailures(failed: readonly TopicCreationResult[]): string {
  if (failed.every(({ errorCode }) => errorCode === KafkaError.NOT_CONTROLLER))
    return "Creation failed: the controller is not available.";
  const denied = failed.filter(({ errorCode }) => errorCode === KafkaError.TOPIC_AUTHORIZATION_FAILED);
  if (denied.length > 0) return `Unauthorized to CREATE on topics ${denied.map(({ name }) => name).join(", ")}.`;
  const named = failed
    .slice(0, FAILURES_NAMED_MAX)
    .map(({ name, errorCode, errorMessage }) => `${name} (${errorMessage ?? kafkaErrorName(errorCode!)})`);
  const more = failed.length > named.length ? ` and ${failed.length - named.length} more` : "";
  return `Creation failed: ${named.join(", ")}${more}.`;
}
