// Allocates the areas of a graph's state, which are all in memory or all in one store. An area is a part that is dropped as a whole.
import type { Environment } from "../../functions";
import { MemoryArea } from "../state/memory-state";
import type { StateArea } from "../state/state";
import { RowCaches, StoreArea } from "../state/store-state";
import type { OrderedStore } from "./contract";

/** The areas of one table or view. */
export interface Holdings {
  /** An estimate of their heap. */
  readonly bytes: number;
  open(): StateArea;
  drop(area: StateArea): Iterable<void>;
  dropAll(): Iterable<void>;
}

const ROWS_IN_STEP = 8192;
/** A row of a table costs about as much as this many pairs of a join. */
const ROWS_PER_ITEM = 32;

/** Counts the work since the last pause, so that a step is short however many rows one change causes. */
export class Work {
  private rows = 0;

  constructor(private readonly rowsInStep = ROWS_IN_STEP) {}

  add(rows: number): void {
    this.rows += rows;
  }

  /** Counts one row of a table or one key, and returns whether the caller should yield. */
  isDue(): boolean {
    if ((this.rows += ROWS_PER_ITEM) < this.rowsInStep) return false;
    this.rows = 0;
    return true;
  }
}

function bytesOf(areas: Iterable<StateArea>): number {
  let bytes = 0;
  for (const area of areas) bytes += area.bytes;
  return bytes;
}

export class GraphState {
  private readonly areas = new Set<StateArea>();
  private readonly caches = new RowCaches();
  private opened = 0;

  /** `seed` is the seed of all hashes. */
  constructor(
    private readonly store: OrderedStore | undefined,
    readonly seed: number,
    readonly work: Work,
  ) {}

  get bytes(): number {
    return bytesOf(this.areas);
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
      get bytes() {
        return bytesOf(own);
      },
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
