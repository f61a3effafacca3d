// A marker is a fact about a node that its registration carries as an additional endpoint with a special name, such as
// `EPHEMERAL_MARKER`. It is unrelated to transaction markers.
import type { Endpoint } from "@moldau/contracts";

/** The markers of a node that change while it runs. Any of its roles can set them, although only one role registers the node. */
export class NodeMarkers {
  readonly #bySource = new Map<string, readonly Endpoint[]>();
  onChange: (() => void) | undefined;

  all(): Endpoint[] {
    return [...this.#bySource.values()].flat();
  }

  /** Replaces the markers that `source` has set before. A gateway, for example, passes the name of a listener. */
  set(source: string, markers: readonly Endpoint[]): void {
    if (JSON.stringify(markers) === JSON.stringify(this.#bySource.get(source) ?? [])) return;
    this.#bySource.set(source, markers);
    this.onChange?.();
  }
}
