import type { StoreRequests } from "@moldau/console-api";
import { type Column, Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { bytes, count, perSecond, plural, seconds } from "../text/units";

const columns: Column<StoreRequests>[] = [
  { title: "Request", cell: ({ operation }) => operation },
  { title: "Rate", look: "number", cell: (row) => perSecond(row.perSecond) },
  { title: "Since the brokers started", look: "number", cell: ({ total }) => count(total) },
  {
    title: "Failed",
    look: "number",
    cell: ({ failed }) => <span class={failed > 0 ? "late" : "muted"}>{count(failed)}</span>,
  },
];

/** How long the oldest closed segment has waited for its upload, and the size of all that wait. */
export function uploadLag({ lagBytes, lagSeconds }: { lagBytes: number; lagSeconds: number }): string {
  return lagBytes === 0 ? "none" : `${seconds(lagSeconds)}, ${bytes(lagBytes)}`;
}

/** Nothing is shown for a cluster without tiered storage. */
export function ObjectStore() {
  const { data } = useRead("object-store", {});
  if (!data) return null;
  return (
    <section class="card" aria-label="Object store">
      <header>
        <h2>Object store</h2>
        <span class="muted">
          {bytes(data.sizeBytes)} stored · upload lag {uploadLag(data)} · {bytes(data.cacheBytes)} cached
        </span>
      </header>
      {data.failingPartitions > 0 && (
        <p class="notice bad">The store is failing for {plural(data.failingPartitions, "partition")}.</p>
      )}
      <Table columns={columns} rows={data.requests} />
    </section>
  );
}
