/**
 * CreateTopics, versions 0–7: checks names and configuration, and places replicas. From version 5 on, the response has the effective
 * configuration of each created topic, if the client may see it. Needs Create on the cluster, or on each topic.
 * KIPs: 4, 464 (defaults by -1), 525 (configuration in the response), 516 (topic ids), 599 (quota; an error from version 6 on).
 */
import { KafkaError, ZERO_UUID } from "@moldau/base";
import { describeTopic } from "@moldau/config";
import { createTopicsInSteps as decideTopics, type CreatedTopic } from "@moldau/control";
import { ConfigResourceType, type MetadataImage } from "@moldau/metadata";
import { readCreateTopicsRequest, receiveCall, writeCreateTopicsResponse } from "@moldau/protocol";
import { AclOperation, AclResourceType } from "@moldau/security";
import { runInTurns } from "../turns";
import { controllerApi, type ControllerContext, topicRights } from "./controller-api";
import { RequestPolicies } from "./topic-policies";

const strictSince = 6;
const nothing: ReadonlyMap<string, string> = new Map();

export const createTopics = controllerApi({
  read: readCreateTopicsRequest,
  write: writeCreateTopicsResponse,
  async answer(request, context, version, client) {
    const { settings, random, newUuid, mutations } = context;
    const quota = mutations.of(client, { version, strictSince });
    const { admit } = quota;
    const mayUse = topicRights(context, client, AclOperation.CREATE);
    const policies = new RequestPolicies(context, client, request);
    const adjustableConfigs = receiveCall("adjustableConfigs", request.unknownTags)?.request;
    const { reply, offset, image } = await context.queue.decide((image) =>
      decideTopics(
        { image, settings, random, newUuid, admit, mayUse, adjustableConfigs, policies: policies.of(image) },
        request,
      ),
    );
    const maySeeConfigs = (name: string) =>
      version < 5 ||
      context.access.allows(client, AclOperation.DESCRIBE_CONFIGS, AclResourceType.TOPIC, name, { quiet: true });
    // Most topics have no configuration of their own, so those with as many replicas share one effective configuration.
    const defaults: ReturnType<typeof effectiveConfig>[] = [];
    const configsOf = (configs: CreatedTopic["configs"], factor: number) => {
      if (version < 5 || configs === null) return [];
      return configs.size > 0
        ? effectiveConfig(context, image, configs, factor)
        : (defaults[factor] ??= effectiveConfig(context, image, configs, factor));
    };
    const described = function* () {
      const topics = [];
      for (const { configs, ...topic } of policies.withWarnings(reply, ({ name }) => name)) {
        yield;
        topics.push(
          configs === null || maySeeConfigs(topic.name)
            ? { ...topic, configs: configsOf(configs, topic.replicationFactor) }
            : withoutConfigs(topic),
        );
      }
      return topics;
    };
    const topics = await runInTurns(described());
    return { response: { throttleTimeMs: quota.throttleTimeMs(), topics }, offset };
  },
  refuse: (errorCode, errorMessage) => ({ topics: [{ name: "", topicId: ZERO_UUID, errorCode, errorMessage }] }),
});

function withoutConfigs(topic: Omit<CreatedTopic, "configs">) {
  const topicConfigErrorCode = KafkaError.TOPIC_AUTHORIZATION_FAILED;
  return { ...topic, numPartitions: -1, replicationFactor: -1, configs: [], topicConfigErrorCode };
}

/**
 * Describes a new topic's configuration for the response. The request does not concern a certain broker, so there is no
 * dynamic configuration of a single broker.
 */
function effectiveConfig(
  context: ControllerContext,
  image: MetadataImage,
  configs: ReadonlyMap<string, string>,
  replicationFactor: number,
) {
  const layers = {
    dynamic: nothing,
    dynamicDefault: image.configs(ConfigResourceType.BROKER, ""),
    static: context.config.given(),
  };
  return describeTopic(configs, layers, replicationFactor).map(({ name, value, readOnly, source, sensitive }) => ({
    name,
    value,
    readOnly,
    configSource: source,
    isSensitive: sensitive,
  }));
}
