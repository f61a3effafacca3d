import type { Cell, Metrics } from "@moldau/telemetry";

export interface CacheMetrics {
  readonly subscribedFetches: Cell;
  readonly fetches: Readonly<Record<"hit" | "miss" | "bypass", Cell>>;
  readonly servedBytes: Cell;
  readonly savedBytes: Cell;
  readonly evictedBytes: Cell;
}

export function cacheMetrics(metrics: Metrics, limitBytes: number, usedBytes: () => number): CacheMetrics {
  metrics.gauge("moldau_gateway_cache_bytes", "Memory of the cached batches, including those being sent.", [], () => [
    [[], usedBytes()],
  ]);
  metrics.gauge("moldau_gateway_cache_limit_bytes", "The most memory that the cached batches may use.", [], () => [
    [[], limitBytes],
  ]);
  const fetches = metrics.counter(
    "moldau_gateway_cache_fetches_total",
    "Fetch responses with records: hit if the cache had them, miss if it read them from a broker, bypass if it was not used.",
    ["result"],
  );
  const cell = (name: string, help: string) => metrics.counter(name, help).cell();
  return {
    subscribedFetches: cell(
      "moldau_gateway_subscribed_fetches_total",
      "Fetch requests served from a subscription, without a call to a broker",
    ),
    fetches: { hit: fetches.cell("hit"), miss: fetches.cell("miss"), bypass: fetches.cell("bypass") },
    servedBytes: cell("moldau_gateway_cache_served_bytes_total", "Bytes of records that consumers got from the cache."),
    evictedBytes: cell(
      "moldau_gateway_cache_evicted_bytes_total",
      "Bytes that the cache has discarded for lack of memory.",
    ),
    savedBytes: cell(
      "moldau_gateway_cache_saved_bytes_total",
      "Bytes of records that brokers did not have to send again, because another consumer had received them.",
    ),
  };
}
