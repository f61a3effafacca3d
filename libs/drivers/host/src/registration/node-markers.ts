import type { Endpoint } from "@moldau/contracts";

/** The markers of a node that change while it runs. Any of its roles can set them, although only one role registers the node. */
export class NodeMarkers {
  readonly #bySource = new Map<string, readonly Endpoint[]>();
  onChange: (() => void) | undefined;

  all(): Endpoint[] {
    return [...this.#bySource.values()].flat();
  }

  set(source: string, markers: readonly Endpoint[]): void {
    if (JSON.stringify(markers) === JSON.stringify(this.#bySource.get(source) ?? [])) return;
    this.#bySource.set(source, markers);
    this.onChange?.();
  }
}
