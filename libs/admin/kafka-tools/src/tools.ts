// Kafka's command-line tools that are implemented here.
import type { Terminal } from "@moldau/admin-kit";
import { aclsTool } from "./acls/acls-tool";
import { clientMetricsTool } from "./admin-tools/client-metrics-tool";
import { clusterTool } from "./admin-tools/cluster-tool";
import { delegationTokensTool } from "./admin-tools/delegation-tokens-tool";
import { deleteRecordsTool } from "./admin-tools/delete-records-tool";
import { getOffsetsTool } from "./admin-tools/get-offsets-tool";
import { groupsTool } from "./admin-tools/groups-tool";
import { leaderElectionTool } from "./admin-tools/leader-election-tool";
import { logDirsTool } from "./admin-tools/log-dirs-tool";
import { metadataQuorumTool } from "./admin-tools/metadata-quorum-tool";
import { transactionsTool } from "./admin-tools/transactions-tool";
import { brokerApiVersionsTool } from "./admin-tools/broker-api-versions-tool";
import { featuresTool } from "./admin-tools/features-tool";
import { verifiableProducerTool } from "./perf/verifiable-producer-tool";
import { verifiableConsumerTool } from "./perf/verifiable-consumer-tool";
import { producerPerfTestTool } from "./perf/producer-perf-test-tool";
import { e2eLatencyTool } from "./perf/e2e-latency-tool";
import { consumerPerfTestTool } from "./perf/consumer-perf-test-tool";
import { reassignPartitionsTool } from "./reassign/reassign-partitions-tool";
import { configsTool } from "./configs/configs-tool";
import { consoleConsumerTool } from "./console/console-consumer-tool";
import { consoleProducerTool } from "./console/console-producer-tool";
import { schemaTwins } from "./console/schema-classes";
import { consumerGroupsTool } from "./consumer-groups/consumer-groups-tool";
import { replicaVerificationTool } from "./replica-verification/replica-verification-tool";
import { consoleShareConsumerTool } from "./share-groups/console-share-consumer-tool";
import { shareConsumerPerfTestTool } from "./share-groups/share-consumer-perf-test-tool";
import { shareGroupsTool } from "./share-groups/share-groups-tool";
import { verifiableShareConsumerTool } from "./share-groups/verifiable-share-consumer-tool";
import { runTool } from "./run-tool";
import type { KafkaTool } from "./tool";
import { streamsGroupsTool } from "./streams/streams-groups-tool";
import { streamsResetTool } from "./streams/streams-reset-tool";
import { topicsTool } from "./topics/topics-tool";

/** The most common ones first. */
export const kafkaTools: readonly KafkaTool[] = [
  topicsTool,
  configsTool,
  consoleProducerTool,
  consoleConsumerTool,
  consumerGroupsTool,
  groupsTool,
  shareGroupsTool,
  consoleShareConsumerTool,
  aclsTool,
  getOffsetsTool,
  reassignPartitionsTool,
  leaderElectionTool,
  deleteRecordsTool,
  logDirsTool,
  replicaVerificationTool,
  clusterTool,
  featuresTool,
  metadataQuorumTool,
  brokerApiVersionsTool,
  transactionsTool,
  clientMetricsTool,
  delegationTokensTool,
  producerPerfTestTool,
  consumerPerfTestTool,
  shareConsumerPerfTestTool,
  e2eLatencyTool,
  verifiableProducerTool,
  verifiableConsumerTool,
  streamsGroupsTool,
  verifiableShareConsumerTool,
  streamsResetTool,
  ...schemaTwins(consoleProducerTool, "line-reader"),
  ...schemaTwins(consoleConsumerTool, "formatter"),
];

/** Whether the first word of a command line is one of the tools, with or without `.sh`. */
export function isKafkaTool(word: string | undefined): boolean {
  return word !== undefined && toolOf(word) !== undefined;
}

export function runKafkaTool(word: string, args: readonly string[], terminal: Terminal): Promise<number> {
  return runTool(toolOf(word)!, args, terminal);
}

function toolOf(word: string): KafkaTool | undefined {
  const plain = word.replace(/\.sh$/, "");
  return kafkaTools.find(({ name }) => name === plain);
}
