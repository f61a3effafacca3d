import { type Config, definitionsOf, resourceProblem } from "@moldau/config";
import { apiError, type ConfigRules, type ControlSettings } from "@moldau/control";
import {
  ConfigResourceType,
  GROUP_METADATA_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from "@moldau/metadata";

const FACTOR_KEY = "default.replication.factor";
const WITNESSES_KEY = "moldau.election.witnesses";
const GRACE_KEY = "moldau.remote.storage.deleted.topic.retention.ms";

/** The part of the controller's configuration that `libs/cores/control` needs. */
export function controlSettingsOf(config: Config): ControlSettings {
  const topicDefaults = config.topicDefaults();
  return {
    defaultPartitions: config.number("num.partitions"),
    ...(config.isSet(FACTOR_KEY) && { defaultReplicationFactor: config.number(FACTOR_KEY) }),
    fixedInternalTopics: [
      ...(config.isSet("offsets.topic.replication.factor") ? [GROUP_METADATA_TOPIC, SHARE_GROUP_STATE_TOPIC] : []),
      ...(config.isSet("share.coordinator.state.topic.replication.factor") ? [SHARE_GROUP_STATE_TOPIC] : []),
      ...(config.isSet("transaction.state.log.replication.factor") ? [TRANSACTION_STATE_TOPIC] : []),
    ],
    deleteTopicEnabled: config.boolean("delete.topic.enable"),
    ...(config.isSet(GRACE_KEY) && { deletedTopicRetentionMs: config.number(GRACE_KEY) }),
    sessionTimeoutMs: config.number("broker.session.timeout.ms"),
    ...(config.isSet(WITNESSES_KEY) && { electionWitnesses: config.number(WITNESSES_KEY) }),
    topicDefaults,
    configRules: configRulesOf(config, topicDefaults),
  };
}

function configRulesOf(config: Config, topicDefaults: ReadonlyMap<string, string>): ConfigRules {
  return {
    validate(type, name, values, current) {
      const problem = resourceProblem({ type, name, values, current }, config);
      return problem && apiError(problem.errorCode, problem.errorMessage);
    },
    isList: (type, key) => definitionsOf(type)?.get(key)?.type === "list",
    defaultOf(type, key) {
      const configured = type === ConfigResourceType.TOPIC ? topicDefaults.get(key) : undefined;
      return configured ?? definitionsOf(type)?.get(key)?.default ?? undefined;
    },
  };
}
