import type { NodeId } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import type { Cell } from "@moldau/telemetry";

type Directions = Readonly<Record<"produce" | "fetch", Cell>>;

/** Counts the bytes of records between this gateway and the brokers, by whether they leave its rack. */
export class RackTraffic {
  private readonly rack: string;
  private readonly same: Directions;
  private readonly other: Directions;
  private readonly unknown: Directions;

  constructor(private readonly context: Pick<RoleContext, "config" | "observer" | "telemetry">) {
    this.rack = context.config.string("broker.rack");
    const bytes = context.telemetry.metrics.counter(
      "moldau_gateway_rack_bytes_total",
      "Bytes of records between this gateway and brokers, by the broker's rack: same, other, or unknown if either has none.",
      ["direction", "broker_rack"],
    );
    const cells = (rack: string) => ({ produce: bytes.cell("produce", rack), fetch: bytes.cell("fetch", rack) });
    this.same = cells("same");
    this.other = cells("other");
    this.unknown = cells("unknown");
  }

  with(brokerId: NodeId): Directions {
    const rack = this.rack && this.context.observer.image.brokers.get(brokerId)?.rack;
    if (!rack) return this.unknown;
    return rack === this.rack ? this.same : this.other;
  }
}
