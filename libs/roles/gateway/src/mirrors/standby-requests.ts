// The requests that keep a service, such as Connect, from running in two clusters at once. A *standby* is a cluster that mirrors
// the service's state topic from this one, and may take the service over. Before it starts, the service checks here whether it may
// run. That check raises a *question* in the metadata, and each standby answers it with a report. An operator can make this cluster
// forget a standby that is gone.
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { StandbyReport } from "@moldau/extensions";
import type { MirrorOutcome } from "@moldau/host";
import {
  isNews,
  isReadOnly,
  type MetadataImage,
  mirroredTopicOf,
  mirrorsOf,
  needsQuestion,
  questionOf,
  type StandbyChange,
  standbyKeyOf,
  standbysOf,
  storedDocuments,
  type TopicImage,
} from "@moldau/metadata";
import { AclOperation } from "@moldau/security";
import type { Gateway } from "../gateway";
import { TOPIC } from "../requests/authorization";
import type { Call } from "../requests/call";
import { waitForController } from "../requests/waits";

const { connectorWriters } = storedDocuments;
const CALL_MS = 10_000;

/**
 * Tells a service, which is identified by its state topic, whether it has to wait: for a takeover by this cluster
 * (`heldBy`), or for the reports of this cluster's standbys.
 */
export async function checkService(
  call: Call,
  gateway: Gateway,
  request: { topic: string; asksStandbys?: boolean },
): Promise<MirrorOutcome> {
  const topic = gateway.image.topicsByName.get(request.topic);
  if (!topic || !gateway.access.allows(call.requester, AclOperation.DESCRIBE, TOPIC, topic.name, { quiet: true }))
    return { response: { mirrors: [] } };
  if (request.asksStandbys === true && needsQuestion(gateway.image, topic.id)) {
    const failure = await send(call, gateway, { kind: "ask-standbys", topicId: topic.id });
    if (failure) return failure;
  }
  const { image } = gateway.context.observer;
  const standbys = standbysOf(image, topic.id);
  return {
    response: {
      mirrors: [],
      heldBy: holderOf(image, topic),
      term: connectorWriters.term.read(image, topic.id),
      ...(standbys.length > 0 && { standbys, question: questionOf(image, topic.id) }),
    },
  };
}

/** The mirror for whose takeover a service with its state in this topic has to wait. */
function holderOf(image: MetadataImage, topic: TopicImage): string | undefined {
  const mirrored = mirroredTopicOf(image, topic.id);
  const mirror = mirrored && mirrorsOf(image).get(mirrored.mirror);
  return isReadOnly(mirrored) || mirror?.awaitsReview || mirror?.isHandingBack ? mirrored!.mirror : undefined;
}

/**
 * Stores a standby's report, or returns the open question if the report confirms none. Read on the state topic is
 * sufficient, because a principal with it already has the connectors' passwords.
 */
export async function acceptReport(call: Call, gateway: Gateway, report: StandbyReport): Promise<MirrorOutcome> {
  const { image, access } = gateway;
  const topic = image.topicsById.get(report.topicId);
  if (topic && !access.allows(call.requester, AclOperation.READ, TOPIC, topic.name))
    return { errorCode: KafkaError.TOPIC_AUTHORIZATION_FAILED, errorMessage: "A standby needs Read on its topics." };
  if (!topic || !isNews(image, report)) return { response: { mirrors: [] } };
  if (report.confirms === undefined) return { response: { mirrors: [], question: questionOf(image, topic.id) } };
  return (await send(call, gateway, { kind: "standby-report", report })) ?? { response: { mirrors: [] } };
}

/** Removes the standbys of one mirror, or of all mirrors, and returns them. */
export async function forgetStandbys(call: Call, gateway: Gateway, mirror: string | undefined): Promise<MirrorOutcome> {
  const { image } = gateway;
  const known = connectorWriters
    .ids(image)
    .flatMap((topicId) => standbysOf(image, topicId))
    .filter((each) => each.mirror === (mirror ?? each.mirror));
  const standbys = [...new Map(known.map((each) => [standbyKeyOf(each), each])).values()];
  return (await send(call, gateway, { kind: "forget-standbys", mirror })) ?? { response: { mirrors: [], standbys } };
}

/** Resolves with the error, or with undefined when the image shows the change. */
async function send(
  call: Call,
  { context }: Gateway,
  change: StandbyChange,
): Promise<{ errorCode: KafkaErrorCode; errorMessage: string } | undefined> {
  const { peers, observer, nodeId } = context;
  const noResponse = { errorCode: KafkaError.REQUEST_TIMED_OUT, errorMessage: "The controller did not respond." };
  try {
    const replying = peers
      .controller()
      .changeMirror(
        { name: "", change: JSON.stringify(change) },
        { traceparent: "", deadlineMs: CALL_MS, callerNodeId: nodeId },
      );
    const { errorCode, errorMessage, metadataOffset } = await waitForController(call, context, replying);
    if (errorCode === KafkaError.NOT_CONTROLLER) return noResponse;
    if (errorCode !== KafkaError.NONE) return { errorCode: errorCode as KafkaErrorCode, errorMessage };
    await observer.waitFor(metadataOffset, CALL_MS);
    return undefined;
  } catch {
    return noResponse;
  }
}
