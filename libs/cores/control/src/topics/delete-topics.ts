import { atOnce, KafkaError, type Steps, type Uuid, ZERO_UUID } from "@moldau/base";
import { forgetMirroredTopic, type MetadataImage, type MetadataRecord, record, stopGrowing } from "@moldau/metadata";
import type { DeleteTopicsRequest } from "@moldau/protocol";
import { type AdmitPartitions, type ApiError, apiError, type Decision, noError, quotaExceeded } from "../decision";
import { AclOperation } from "@moldau/security";
import { offerRemovalsOf } from "@moldau/tenants";
import { type MayUseTopic, mayUseAnyTopic, topicDenied } from "./topic-authorization";
import type { ControlSettings } from "../configuration/settings";
import { mirroredTopicError } from "../mirrors/mirrored-topic-guard";
import { forgetRecordLosses } from "../replicas/record-losses";
import { resolveDeletedDamage } from "../workloads/change-workloads";

const { DELETE, DESCRIBE } = AclOperation;

export interface DeletedTopic extends ApiError {
  readonly name: string | null;
  readonly topicId: Uuid;
}

/**
 * Deletes topics by name (`topicNames` up to version 5, `topics[].name` from 6) or by id (from 6). Applying the record also
 * deletes the topic's configuration and shard owners. Source: KIP-516.
 */
export function* deleteTopicsInSteps(
  image: MetadataImage,
  settings: Pick<ControlSettings, "deleteTopicEnabled">,
  request: DeleteTopicsRequest,
  admit: AdmitPartitions,
  mayUse: MayUseTopic = mayUseAnyTopic,
): Steps<Decision<DeletedTopic[]>> {
  const wanted = [
    ...request.topicNames.map((name) => ({ name, topicId: ZERO_UUID })),
    ...request.topics.map(({ name, topicId }) => ({ name, topicId })),
  ];
  const mentionsByTopicId = new Map<string, number>();
  for (const each of wanted) {
    yield;
    const id = each.name === null ? each.topicId : image.topicsByName.get(each.name)?.id;
    if (id !== undefined && (each.name === null || mayUse(DELETE, each.name)))
      mentionsByTopicId.set(id, (mentionsByTopicId.get(id) ?? 0) + 1);
  }

  const records: MetadataRecord[] = [];
  // Identical entries of the request have one response.
  const mentions = new Map<string, { each: WantedTopic; count: number }>();
  for (const each of wanted) {
    yield;
    const key = `${each.name === null ? "" : `name ${each.name}`} ${each.topicId}`;
    const former = mentions.get(key);
    if (former === undefined) mentions.set(key, { each, count: 1 });
    else former.count++;
  }
  const idsByName = new Set<Uuid | undefined>();
  for (const { each } of mentions.values()) {
    if (each.name !== null && mayUse(DELETE, each.name)) idsByName.add(image.topicsByName.get(each.name)?.id);
  }
  const reply: DeletedTopic[] = [];
  for (const { each, count } of mentions.values()) {
    yield;
    // If the request also has the topic's name, the result for the name is enough.
    if (each.name === null && idsByName.has(each.topicId)) continue;
    reply.push(deleted(each, count > 1));
  }
  return { records: records.concat(resolveDeletedDamage(image, records)), reply };

  function deleted(each: WantedTopic, isDuplicate: boolean): DeletedTopic {
    const fail = (code: (typeof KafkaError)[keyof typeof KafkaError], message: string) => ({
      ...each,
      ...apiError(code, message),
    });
    if (!settings.deleteTopicEnabled) return fail(KafkaError.TOPIC_DELETION_DISABLED, "Topic deletion is disabled.");
    const byId = each.topicId !== ZERO_UUID;
    if (byId && each.name !== null) {
      return fail(KafkaError.INVALID_REQUEST, "You may not specify both topic name and topic id.");
    }
    if (!byId && each.name === null) {
      return fail(KafkaError.INVALID_REQUEST, "Neither topic name nor id were specified.");
    }
    if (isDuplicate) {
      return fail(KafkaError.INVALID_REQUEST, byId ? "Duplicate topic id." : "Duplicate topic name.");
    }
    const topic = each.name === null ? image.topicsById.get(each.topicId) : image.topicsByName.get(each.name);
    const name = each.name ?? topic?.name;
    if (name !== undefined) {
      const mayDescribe = mayUse(DESCRIBE, name);
      const isHiddenName = !byId && !mayDescribe;
      const isDenied = (topic !== undefined && !mayUse(DELETE, name)) || isHiddenName;
      // Topic ids are not secret, but names are: a client that may not describe the topic does not learn its name.
      if (isDenied) return { ...each, name: byId && !mayDescribe ? null : name, ...topicDenied };
    }
    if (topic === undefined) {
      return byId
        ? fail(KafkaError.UNKNOWN_TOPIC_ID, "This server does not host this topic ID.")
        : fail(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.");
    }
    if ((mentionsByTopicId.get(topic.id) ?? 0) > 1) {
      const message = "The provided topic name maps to an ID that was already supplied.";
      return { name: topic.name, topicId: topic.id, ...apiError(KafkaError.INVALID_REQUEST, message) };
    }
    const mirrorError = mirroredTopicError(image, topic.id);
    if (mirrorError !== undefined) return { name: topic.name, topicId: topic.id, ...mirrorError };
    if (!admit(topic.partitions.length)) return { name: topic.name, topicId: topic.id, ...quotaExceeded };
    for (const each of forgetMirroredTopic(image, topic.id)) records.push(each);
    for (const each of forgetRecordLosses(image, topic)) records.push(each);
    for (const each of stopGrowing(image, topic.id)) records.push(each);
    for (const each of offerRemovalsOf(image, topic.name)) records.push(each);
    records.push(record("RemoveTopicRecord", { topicId: topic.id }));
    return { name: topic.name, topicId: topic.id, ...noError };
  }
}

interface WantedTopic {
  readonly name: string | null;
  readonly topicId: Uuid;
}

export function deleteTopics(...request: Parameters<typeof deleteTopicsInSteps>): Decision<DeletedTopic[]> {
  return atOnce(deleteTopicsInSteps(...request));
}
