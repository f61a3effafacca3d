import type { RequestListener } from "@moldau/object-store";
import type { Cell, Metrics } from "@moldau/telemetry";
import { sharedGauges } from "../shared-gauges";

/** The state of a partition that this broker leads. */
export interface RemoteFacts {
  readonly topic: string;
  /** -1 until the manifest has been read. */
  readonly sizeBytes: number;
  readonly segmentCount: number;
  /** The closed segments that are not uploaded yet. */
  readonly lag: { readonly segments: number; readonly bytes: number; readonly ms: number };
  readonly problem: string | undefined;
}

export interface TieringCounters {
  of(topic: string): Record<"copiedBytes" | "fetchedBytes" | "copyErrors" | "deleteErrors" | "fetchErrors", Cell>;
  readonly repairs: Cell;
  onRequest: RequestListener;
}

const BROKER_TOPIC = "kafka_server_brokertopicmetrics";

/**
 * Registers the counters of tiered storage. The names with `kafka_` are those that Kafka's JMX exporter rules produce.
 * Source: KIP-963.
 */
export function tieringCounters(metrics: Metrics): TieringCounters {
  const perTopic = (name: string, help: string) => metrics.counter(`${BROKER_TOPIC}_${name}_total`, help, ["topic"]);
  const copiedBytes = perTopic("remotecopybytes", "Bytes of segments uploaded to remote storage.");
  const fetchedBytes = perTopic("remotefetchbytes", "Bytes of segments downloaded for readers.");
  const copyErrors = perTopic("remotecopyerrors", "Failed attempts to upload to remote storage.");
  const deleteErrors = perTopic("remotedeleteerrors", "Failed attempts to apply retention and delete objects.");
  const fetchErrors = perTopic("remotefetcherrors", "Failed reads from remote storage.");
  const requests = metrics.counter(
    "moldau_broker_remote_storage_requests_total",
    "Requests to remote storage: get, put, list or delete, and ok or error.",
    ["operation", "outcome"],
  );
  const repairs = metrics.counter(
    "moldau_broker_remote_storage_repairs_total",
    "Missing or corrupt objects that this broker has replaced.",
    [],
  );
  return {
    repairs: repairs.cell(),
    of: (topic) => ({
      copiedBytes: copiedBytes.cell(topic),
      fetchedBytes: fetchedBytes.cell(topic),
      copyErrors: copyErrors.cell(topic),
      deleteErrors: deleteErrors.cell(topic),
      fetchErrors: fetchErrors.cell(topic),
    }),
    onRequest: ({ operation, outcome }) => void requests.cell(operation, outcome).value++,
  };
}

interface Observed {
  facts(): Iterable<RemoteFacts>;
  cacheBytes(): number;
}

export const tieringGauges = sharedGauges<Observed>((metrics, all) => {
  const facts = () => [...all].flatMap((broker) => [...broker.facts()]);
  const perTopic = (name: string, help: string, value: (one: RemoteFacts) => number, combine = sum) =>
    metrics.gauge(name, help, ["topic"], () => facts().map((one) => [[one.topic], value(one)] as const), combine);
  perTopic(
    `${BROKER_TOPIC}_remotelogsizebytes`,
    "Bytes in remote storage, of the partitions led by this broker.",
    (one) => Math.max(0, one.sizeBytes),
  );
  perTopic(`${BROKER_TOPIC}_remotelogmetadatacount`, "Segments in remote storage.", (one) => one.segmentCount);
  perTopic(
    `${BROKER_TOPIC}_remotecopylagbytes`,
    "Bytes of closed segments that are not uploaded.",
    ({ lag }) => lag.bytes,
  );
  perTopic(
    `${BROKER_TOPIC}_remotecopylagsegments`,
    "Closed segments that are not uploaded.",
    ({ lag }) => lag.segments,
  );
  perTopic(
    "moldau_broker_remote_copy_lag_seconds",
    "How long the oldest closed segment has been waiting for its upload.",
    ({ lag }) => lag.ms / 1_000,
    Math.max,
  );
  metrics.gauge(
    "moldau_broker_remote_storage_failing_partitions",
    "Partitions led by this broker whose last upload, deletion or read in remote storage failed.",
    [],
    () => [[[], facts().filter(({ problem }) => problem !== undefined).length]],
  );
  metrics.gauge("moldau_broker_remote_cache_bytes", "Memory of the cache for remote reads.", [], () =>
    [...all].map((broker) => [[], broker.cacheBytes()] as const),
  );
});

function sum(a: number, b: number): number {
  return a + b;
}
