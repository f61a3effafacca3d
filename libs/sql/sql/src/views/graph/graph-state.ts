// Allocates the areas of a graph's state, which are all in memory or all in one store. An area is a part that is dropped as a whole.
import type { Environment } from "../../functions";
import { MemoryArea } from "../state/memory-state";
import type { StateArea } from "../state/state";
import { RowCaches, StoreArea } from "../state/store-state";
import type { OrderedStore } from "./contract";

/** The areas of one table or view. */
export interface Holdings {
  open(): StateArea;
  drop(area: StateArea): Iterable<void>;
  dropAll(): Iterable<void>;
}

export class GraphState {
  private readonly areas = new Set<StateArea>();
  private readonly caches = new RowCaches();
  private opened = 0;

  /** `seed` is the seed of all hashes. */
  constructor(
    private readonly store: OrderedStore | undefined,
    readonly seed: number,
  ) {}

  get bytes(): number {
    let bytes = 0;
    for (const area of this.areas) bytes += area.bytes;
    return bytes;
  }

  holdings(environment: Environment): Holdings {
    const { areas, store, seed } = this;
    const own = new Set<StateArea>();
    const drop = (area: StateArea) => {
      own.delete(area);
      areas.delete(area);
      return area.drop();
    };
    return {
      open: () => {
        const area = store
          ? new StoreArea(store, this.opened++, environment, this.caches)
          : new MemoryArea(environment, seed);
        own.add(area);
        areas.add(area);
        return area;
      },
      drop,
      *dropAll() {
        for (const area of own) yield* drop(area);
      },
    };
  }
}
