// The incidents of an ended query stay with its topic. A view that is computed again keeps its topic, but replaces all rows in it.
import type { WorkloadRecord } from "@moldau/client";
import type { IncidentKind } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";

/** The new query reads the sources from the beginning, so it reports each cause that remains, except input that is gone. */
const LASTING: IncidentKind = "lost_input";

/** The open incidents of ended queries whose rows one of the current `queries` replaces. */
export function replacedIncidents(
  records: readonly Pick<WorkloadRecord, "name" | "outputs" | "incidents">[],
  queries: readonly Pick<StoredQuery, "id" | "sink">[],
): { name: string; key: string }[] {
  const current = new Set(queries.map(({ id }) => id));
  const recomputed = new Set(queries.flatMap(({ sink }) => (sink.view?.generation ? sink.topic : [])));
  return records
    .filter(({ name, outputs }) => !current.has(name) && outputs.some((topic) => recomputed.has(topic)))
    .flatMap(({ name, incidents }) =>
      incidents
        .filter(({ key, isAcknowledged }) => key !== LASTING && !isAcknowledged)
        .map(({ key }) => ({ name, key })),
    );
}
