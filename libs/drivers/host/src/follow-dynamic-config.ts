import type { NodeId } from "@moldau/base";
import { type Config, DynamicConfig } from "@moldau/config";
import { ConfigResourceType } from "@moldau/metadata";
import type { MetadataObserver } from "@moldau/metadata-observer";
import { TRACE_KEYS, traceSettingsOf, type Tracing } from "@moldau/telemetry";

/**
 * A node's configuration, updated with the dynamic configuration of the node and of all brokers (KIP-226). Must be created before
 * the roles subscribe to the observer, so that they find it up to date when they are notified.
 */
export function followDynamicConfig(
  config: Config,
  nodeId: NodeId,
  observer: Pick<MetadataObserver, "subscribe">,
): DynamicConfig {
  const dynamic = new DynamicConfig(config);
  const { BROKER } = ConfigResourceType;
  observer.subscribe((_delta, image) =>
    dynamic.update({ own: image.configs(BROKER, String(nodeId)), clusterDefault: image.configs(BROKER, "") }),
  );
  return dynamic;
}

/** A process's tracing, updated with the configuration of its first node. */
export function followTraceSettings(config: DynamicConfig, tracing: Tracing): void {
  config.onChange(TRACE_KEYS, () => tracing.adjust(traceSettingsOf(config)));
}
