/**
 * ElectLeaders, versions 0–2: elects preferred leaders (KIP-183), and from version 1 on also unclean ones (KIP-460).
 * An unclean election chooses the most complete of the replicas that respond. With Moldau's tag, acknowledges lost records instead.
 */
import { acknowledgeRecordLosses, electLeadersInSteps as decideLeaders, leaderlessPartitions } from "@moldau/control";
import {
  type Draft,
  type ElectLeadersResponse,
  readElectLeadersRequest,
  receiveCall,
  responseTag,
  writeElectLeadersResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type Answered, controllerApi } from "./controller-api";

const SURVEY_DEADLINE_MS = 5_000;

export const electLeaders = controllerApi({
  read: readElectLeadersRequest,
  // Version 0 has no error for the whole request.
  write: (writer, message: Draft<ElectLeadersResponse>, version) =>
    writeElectLeadersResponse(writer, version === 0 ? { ...message, errorCode: 0 } : message, version),
  needs: AclOperation.ALTER,
  async answer(request, context): Promise<Answered<ElectLeadersResponse>> {
    const { queue, settings } = context;
    const losses = receiveCall("acknowledgeLosses", request.unknownTags);
    if (losses?.error) return { response: { errorCode: losses.error.errorCode }, offset: undefined };
    if (losses) {
      const { reply, offset } = await queue.decide((image) => acknowledgeRecordLosses(image, losses.request));
      return { response: { unknownTags: [responseTag("acknowledgeLosses", reply)] }, offset };
    }
    const named = request.topicPartitions && new Set(request.topicPartitions.map(({ topic }) => topic));
    const offline = request.electionType === 1 ? leaderlessPartitions(context.image()) : [];
    const partitions = offline.filter(([{ name }]) => named?.has(name) ?? true);
    const { survey } = await context.surveyLogs({ image: context.image(), partitions, deadlineMs: SURVEY_DEADLINE_MS });
    const { reply, offset } = await queue.decide((image) => decideLeaders(image, settings, request, survey));
    return { response: reply, offset };
  },
  refuse: (errorCode, errorMessage, request) => ({
    errorCode,
    replicaElectionResults: (request?.topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
    })),
  }),
});
