import type { NodeId } from "@moldau/base";
import { type Config, type DynamicLayers, settingsAgainstStored } from "@moldau/config";
import { ConfigResourceType, type MetadataImage } from "@moldau/metadata";
import type { Logger } from "@moldau/telemetry";

interface ReportedNode {
  readonly nodeId: NodeId;
  readonly config: Pick<Config, "given">;
  readonly roles: readonly { readonly name: string }[];
}

/** Warns when dynamic configuration makes a setting ineffective: once, however many nodes of the process have it. */
export class StoredSettingsReport {
  private readonly checked = new Map<NodeId, DynamicLayers>();
  private readonly byNode = new Map<NodeId, readonly string[]>();

  constructor(private readonly log: Pick<Logger, "warn">) {}

  /** The warnings that apply at present. */
  get warnings(): string[] {
    return [...new Set([...this.byNode.values()].flat())];
  }

  /** `image` must be up to date: a replayed log passes through values that no longer hold. */
  check({ nodeId, config, roles }: ReportedNode, image: Pick<MetadataImage, "configs">): void {
    const own = image.configs(ConfigResourceType.BROKER, String(nodeId));
    const clusterDefault = image.configs(ConfigResourceType.BROKER, "");
    const last = this.checked.get(nodeId);
    if (last?.own === own && last.clusterDefault === clusterDefault) return;
    this.checked.set(nodeId, { own, clusterDefault });
    const before = this.warnings;
    const node = { nodeId, roles: roles.map(({ name }) => name), given: config.given() };
    const warnings = settingsAgainstStored(node, { own, clusterDefault });
    this.byNode.set(nodeId, warnings);
    for (const warning of warnings) if (!before.includes(warning)) this.log.warn(warning);
  }
}
