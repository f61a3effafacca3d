// Confines configuration requests to a tenant. It configures its topics and groups, and of the brokers it sees only the keys that determine
// how those behave.
// An adapter changes the request in place before its handler runs, and returns a function that changes the response.
import { ConfigResourceType } from "@moldau/metadata";
import type {
  AlterConfigsRequest,
  AlterConfigsResponse,
  DescribeConfigsRequest,
  DescribeConfigsResponse,
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
  ListConfigResourcesResponse,
} from "@moldau/protocol";
import { type Adapter, outsideTenant } from "./api-rule";

const { TOPIC, GROUP, BROKER, BROKER_LOGGER, CLIENT_METRICS } = ConfigResourceType;
/** The only key of a topic or group whose value is a name. */
const DEAD_LETTER_KEY = "errors.deadletterqueue.topic.name";
const VISIBLE_BROKER_KEYS =
  /^(log\.(?!dir)|group\.|offsets?\.|transaction(al)?\.|compression\.|errors\.deadletterqueue\.|(broker\.id|node\.id|broker\.rack|num\.partitions|default\.replication\.factor|min\.insync\.replicas|message\.max\.bytes|auto\.create\.topics\.enable|delete\.topic\.enable|unclean\.leader\.election\.enable)$)/;

const isOwn = ({ resourceType }: { resourceType: number }) => resourceType === TOPIC || resourceType === GROUP;
const isHidden = ({ resourceType }: { resourceType: number }) =>
  resourceType === BROKER_LOGGER || resourceType === CLIENT_METRICS;

export const describeConfigs: Adapter<DescribeConfigsRequest, DescribeConfigsResponse> = (request, { names }) => {
  const hidden = request.resources.filter(isHidden);
  request.resources = request.resources.filter((each) => !isHidden(each));
  return ({ results }) => {
    for (const result of results) {
      if (result.resourceType === BROKER)
        result.configs = result.configs.filter(({ name }) => VISIBLE_BROKER_KEYS.test(name));
      const deadLetters = result.configs.find(({ name }) => name === DEAD_LETTER_KEY);
      for (const entry of deadLetters ? [deadLetters, ...deadLetters.synonyms] : [])
        entry.value &&= names.localTopic(entry.value) ?? "";
    }
    const error = outsideTenant("A tenant cannot describe loggers and subscriptions to client metrics.");
    for (const { resourceType, resourceName } of hidden)
      results.push({ resourceType, resourceName, configs: [], ...error });
  };
};

/** This adapter also serves IncrementalAlterConfigs, which has the same fields. */
export const alterConfigs: Adapter<AlterConfigsRequest, AlterConfigsResponse> = (request, { names }) => {
  const others = request.resources.filter((each) => !isOwn(each));
  request.resources = request.resources.filter(isOwn);
  for (const { resourceType, configs } of request.resources) {
    for (const entry of resourceType === GROUP ? configs : []) {
      const topic = entry.name === DEAD_LETTER_KEY && entry.value?.trim();
      if (topic) entry.value = names.fullTopic(topic);
    }
  }
  const error = outsideTenant("A tenant can configure only its topics and groups.");
  return ({ responses }) => {
    for (const { resourceType, resourceName } of others) responses.push({ resourceType, resourceName, ...error });
  };
};

export const listConfigResources: Adapter<unknown, ListConfigResourcesResponse> = () => (response) => {
  response.configResources = response.configResources.filter((each) => isOwn(each) || each.resourceType === BROKER);
};

/** A tenant sees the sizes of its partitions, but not how much the others use. Uploads concern whole brokers. */
export const describeLogDirs: Adapter<DescribeLogDirsRequest, DescribeLogDirsResponse> = ({ uploadId }, scope) => {
  if (uploadId !== null) scope.withholdCluster();
  return ({ results }) => {
    for (const each of results) each.totalBytes = each.usableBytes = each.tieredGrowthBytesPerSecond = -1;
  };
};
