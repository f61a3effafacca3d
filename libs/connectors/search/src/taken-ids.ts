// A data stream rejects a document whose ID it has. That is harmless for a repeated record, but loses any other: a second record
// of a key, or one whose offset was used before the topic was recreated or restored.
import { type Log, reportIncident } from "@moldau/connect";
import { incident } from "@moldau/problems";
import { describe, verdictOf } from "./failures";
import { type Operation, positionOf } from "./operations";
import { errorOf, type SearchClient } from "./search-client";

type Source = Record<string, unknown>;
type Hits = { hits?: { hits?: { _id: string; _source?: Source }[] } };

const IDS_MAX = 500;

/** Compares the rejected documents with the stored ones. @throws RetriableError */
export async function reviewTakenIds(client: SearchClient, rejected: readonly Operation[], log: Log): Promise<void> {
  for (const name of new Set(rejected.map(({ target }) => target.name))) {
    const rest = rejected.filter(({ target }) => target.name === name);
    let lost: Operation | undefined;
    while (rest.length > 0 && !lost) {
      const operations = rest.splice(0, IDS_MAX);
      const body = JSON.stringify({ size: 2 * IDS_MAX, query: { ids: { values: operations.map(({ id }) => id) } } });
      const response = await client.send<Hits>({ method: "POST", path: `${encodeURIComponent(name)}/_search`, body });
      if (response.failure) {
        if (verdictOf(response.failure) === "retry") throw errorOf(`Searching ${name}`, response);
        return log.warn(
          `Skipped records whose IDs are in ${name}. That is expected after a restart, but comparing them failed with ${describe(response.failure)}.`,
        );
      }
      const stored = new Map(response.body.hits?.hits?.map(({ _id, _source }) => [_id, _source]));
      lost = operations.find(({ id, lines }) => differs(JSON.parse(lines.split("\n")[1]!) as Source, stored.get(id)));
    }
    if (!lost) continue;
    const { record, hasOwnId } = lost;
    reportIncident(log, incident("taken-ids", { subject: name, position: positionOf(record), hasOwnId }));
  }
}

/**
 * Whether two documents have a scalar field with different values. Other differences are ignored, because an ingest pipeline
 * may have added, removed or parsed fields.
 */
function differs(given: Source, stored: Source = {}): boolean {
  return Object.entries(given).some(
    ([name, value]) => typeof value !== "object" && typeof value === typeof stored[name] && value !== stored[name],
  );
}
