import type { SharePartition } from "@moldau/share-partition";
import type { Cell, Metrics } from "@moldau/telemetry";

type Labels = [group: string, topic: string, partition: string];

/** Kafka's names of the acknowledge types, by their codes. */
const ACKNOWLEDGE_TYPES = ["Gap", "Accept", "Release", "Reject", "Renew"];

/**
 * Registers the metrics of share groups. The names are those that Kafka's JMX exporter rules produce for ShareGroupMetrics
 * and SharePartitionMetrics.
 */
export function shareMetrics(metrics: Metrics, loaded: () => Iterable<[Labels, SharePartition]>) {
  const partitionLabels = ["group", "topic", "partition"];
  const gauge = (name: string, help: string, read: (records: SharePartition) => number) =>
    metrics.gauge(name, help, partitionLabels, () => [...loaded()].map(([labels, records]) => [labels, read(records)]));
  gauge(
    "kafka_server_sharepartitionmetrics_inflightmessagecount",
    "Unfinished records that a share-partition tracks.",
    ({ counts }) => Object.values(counts).reduce((sum, count) => sum + count),
  );
  gauge(
    "kafka_server_sharepartitionmetrics_inflightbatchcount",
    "Ranges of unfinished records that a share-partition keeps in memory.",
    ({ rangeCount }) => rangeCount,
  );
  const byType = metrics.counter(
    "kafka_server_sharegroupmetrics_recordacknowledgements_total",
    "Records acknowledged by share consumers.",
    ["acktype"],
  );
  const acknowledged: Cell[] = [];
  return {
    countAcknowledged: (type: number, records: number): void => {
      (acknowledged[type] ??= byType.cell(ACKNOWLEDGE_TYPES[type]!)).value += records;
    },
    fetches: metrics.counter(
      "kafka_server_brokertopicmetrics_totalsharefetchrequests_total",
      "Share fetches, one per topic of a request.",
      ["topic"],
    ),
    failedFetches: metrics.counter(
      "kafka_server_brokertopicmetrics_failedsharefetchrequests_total",
      "Failed share fetches, one per topic of a request.",
      ["topic"],
    ),
    acknowledgements: metrics.counter(
      "kafka_server_brokertopicmetrics_totalshareacknowledgementrequests_total",
      "Share acknowledgements, one per topic of a request.",
      ["topic"],
    ),
    failedAcknowledgements: metrics.counter(
      "kafka_server_brokertopicmetrics_failedshareacknowledgementrequests_total",
      "Failed share acknowledgements, one per topic of a request.",
      ["topic"],
    ),
    lockTimeouts: metrics.counter(
      "kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total",
      "Records whose acquisition lock has expired.",
      partitionLabels,
    ),
    loadTimeMs: metrics.histogram(
      "kafka_server_sharegroupmetrics_partitionloadtimems",
      "Time to load the state of a share-partition. Unit: ms.",
    ),
    deadLetters: metrics.counter(
      "kafka_server_sharegroupmetrics_deadletterqueuerecordcount_total",
      "Dead letters written for a share group.",
      ["group"],
    ),
    droppedRecords: metrics.counter(
      "moldau_share_group_dropped_records_total",
      "Records that were rejected or used up their attempts in a share group without a dead-letter topic.",
      ["group"],
    ),
    expiredRecords: metrics.counter(
      "moldau_share_group_expired_records_total",
      "Offsets that retention or DeleteRecords removed before the share group had finished them.",
      ["group", "topic"],
    ),
    deadLetterRequests: metrics.counter(
      "kafka_server_sharegroupmetrics_deadletterqueuetotalproducerequests_total",
      "Attempts to write a batch of dead letters.",
      ["group"],
    ),
    failedDeadLetterRequests: metrics.counter(
      "kafka_server_sharegroupmetrics_deadletterqueuefailedproducerequests_total",
      "Failed attempts to write a batch of dead letters; for a leader that has moved or does not respond, from the fifth on. The records wait for the next attempt.",
      ["group"],
    ),
  };
}

export type ShareMetrics = ReturnType<typeof shareMetrics>;
