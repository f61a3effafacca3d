import { CLIENT_METRICS_INTERVAL_MS, type ClientAttributes, type ClientMatch, readClientMatch } from "@moldau/config";
import { ConfigResourceType, type MetadataImage } from "@moldau/metadata";
import { crc32c } from "@moldau/record-batch";

interface Subscription {
  metrics: readonly string[];
  intervalMs: number;
  match: ClientMatch;
}

/** The metrics that a client is to push: the union of all subscriptions that match it. */
export interface MetricsSubscription {
  /** Prefixes of metric names; only "*" for all metrics, empty for none. */
  metrics: readonly string[];
  intervalMs: number;
  /** A hash of the client instance id and the fields above, so that every gateway computes the same id. */
  subscriptionId: number;
}

const ALL = "*";

/** The cluster's client metrics subscriptions, from the metadata. Source: ClientMetricsManager (KIP-714). */
export class Subscriptions {
  #image: MetadataImage | undefined;
  #all = new Map<string, { configs: ReadonlyMap<string, string>; subscription: Subscription }>();
  /** Incremented with each change, so that clients are matched again. */
  version = 0;

  /** Takes over the subscriptions of an image. */
  follow(image: MetadataImage): void {
    if (image === this.#image) return;
    this.#image = image;
    const before = this.#all;
    const after: typeof before = new Map();
    let changed = false;
    for (const { type, name } of image.configuredResources()) {
      if (type !== ConfigResourceType.CLIENT_METRICS) continue;
      const configs = image.configs(type, name);
      const known = before.get(name);
      const entry = known?.configs === configs ? known : { configs, subscription: read(configs) };
      changed ||= entry !== known;
      after.set(name, entry);
    }
    if (!changed && after.size === before.size) return;
    this.#all = after;
    this.version++;
  }

  subscriptionOf(clientInstanceId: string, client: ClientAttributes): MetricsSubscription {
    const matching = [...this.#all.values()].filter(({ subscription }) => subscription.match(client));
    const names = new Set(matching.flatMap(({ subscription }) => subscription.metrics));
    const metrics = names.has(ALL) ? [ALL] : [...names].sort();
    const intervalMs = matching.reduce(
      (least, { subscription }) => Math.min(least, subscription.intervalMs),
      CLIENT_METRICS_INTERVAL_MS,
    );
    const words = Buffer.from(`${clientInstanceId} ${intervalMs} ${metrics.join(",")}`);
    return { metrics, intervalMs, subscriptionId: crc32c(words) | 0 };
  }
}

/** The controller validates the values; an invalid one from an older version matches no client. */
function read(configs: ReadonlyMap<string, string>): Subscription {
  const match = readClientMatch(configs.get("match") ?? "");
  const metrics = (configs.get("metrics") ?? "").split(",").map((name) => name.trim());
  return {
    metrics: metrics.filter((name) => name !== ""),
    intervalMs: Number(configs.get("interval.ms") ?? CLIENT_METRICS_INTERVAL_MS),
    match: typeof match === "string" ? () => false : match,
  };
}
