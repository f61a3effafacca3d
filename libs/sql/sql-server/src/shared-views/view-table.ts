// A shared view as pull queries read it: a table with one partition, which is on the owner of the graph.
import type { Row } from "@moldau/rows";
import { HttpError } from "@moldau/services-kit";
import type { Materialization } from "@moldau/sql";
import type { RunningTable, ViewSnapshot } from "@moldau/sql-queries";
import type { StoreView } from "@moldau/topology";
import { RowSnapshot } from "./published-rows";
import type { ViewOutput } from "./view-output";

const STORE = "result";

export interface ViewPlace {
  readonly isLocal: boolean;
  readonly activeHost: string | undefined;
  /** Undefined while the rows are being loaded. */
  readonly output: ViewOutput | undefined;
}

export function tableOf(applicationId: string, locate: () => ViewPlace): RunningTable {
  const materialization: Materialization = {
    store: STORE,
    kind: "keyValue",
    isKeyRouted: false,
    hasPlainKeys: false,
    rowOf: (_key, stored) => stored as Row,
  };
  const loaded = (): ViewOutput => {
    const { output } = locate();
    if (output) return output;
    throw new HttpError(503, "the rows of a view are being loaded");
  };
  const place = () => {
    const { isLocal, activeHost } = locate();
    return { partition: 0, isLocal, activeHost, standbyHosts: [] };
  };
  return {
    applicationId,
    materialization,
    wholeSnapshot: () => (loaded().isWhole ? snapshotOf(loaded()) : undefined),
    committedEnd() {
      const { output } = locate();
      return output?.isWhole ? output.end : undefined;
    },
    topology: {
      queryMetadataForStore: () => [place()],
      queryMetadataForKey: place,
      snapshot: () => snapshotOf(loaded()),
      store() {
        throw new TypeError("A shared view is read through snapshots.");
      },
    },
  };
}

function snapshotOf({ rows, current }: ViewOutput): ViewSnapshot {
  const { codec } = current!;
  const snapshot = new RowSnapshot(rows);
  const store: Partial<Extract<StoreView<Row>, { kind: "keyValue" }>> = {
    kind: "keyValue",
    getTimestamped(key) {
      const stored = snapshot.get(codec.keys.encode(key));
      return stored ? { value: codec.rowOf(stored), timestampMs: stored.timestampMs } : null;
    },
  };
  return {
    store: store as StoreView,
    async rows(positions) {
      const reader = await codec.readerOf(positions);
      return Iterator.from(snapshot.all()).map((stored) => reader.rowOf(stored));
    },
    get problem() {
      return snapshot.problem;
    },
    get retainedBytes() {
      return snapshot.retainedBytes;
    },
    changedKeys() {
      const keys = [...snapshot.changedKeys];
      return {
        *[Symbol.iterator]() {
          for (const key of keys) yield codec.keys.decode(key);
        },
      };
    },
    close: () => snapshot.close(),
  };
}
