import type { NodeId } from "@moldau/base";
import { type Config, DynamicConfig, type DynamicLayers } from "@moldau/config";
import { ConfigResourceType } from "@moldau/metadata";
import type { MetadataObserver } from "@moldau/metadata-observer";
import { type Logger, TRACE_KEYS, traceSettingsOf, type Tracing } from "@moldau/telemetry";

/**
 * A node's configuration, updated with the dynamic configuration of the node and of all brokers (KIP-226). Must be created before
 * the roles subscribe to the observer, so that they find it up to date when they are notified.
 */
export function followDynamicConfig(
  config: Config,
  nodeId: NodeId,
  observer: Pick<MetadataObserver, "subscribe">,
  log?: Pick<Logger, "warn">,
): DynamicConfig {
  const dynamic = new DynamicConfig(config);
  const { BROKER } = ConfigResourceType;
  let layers: DynamicLayers | undefined;
  let reported: readonly string[] = [];
  observer.subscribe((_delta, image) => {
    const own = image.configs(BROKER, String(nodeId));
    const clusterDefault = image.configs(BROKER, "");
    if (own === layers?.own && clusterDefault === layers.clusterDefault) return;
    dynamic.update((layers = { own, clusterDefault }));
    const unused = dynamic.unusedKeys();
    const keys = unused.filter((key) => !reported.includes(key));
    if (keys.length > 0) log?.warn({ node: nodeId, keys }, "these stored dynamic values have no effect on this node");
    reported = unused;
  });
  return dynamic;
}

/** A process's tracing, updated with the configuration of its first node. */
export function followTraceSettings(config: DynamicConfig, tracing: Tracing): void {
  config.onChange(TRACE_KEYS, () => tracing.adjust(traceSettingsOf(config)));
}
