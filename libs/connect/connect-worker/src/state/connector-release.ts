// The release that created a connector, which decides some of its defaults.
//
// The connector's record names it, in a field that Kafka's workers and earlier releases ignore. Releases up to 0.5 did not
// write that field, so their connectors are recognized by the version in their status. The leader overwrites the status, and
// therefore first copies a release with other defaults to the record. A connector without either has the defaults of 0.5.
import { MOLDAU_VERSION } from "@moldau/base";
import type { Properties } from "@moldau/connect";
import type { StoredConnector } from "./config-state";
import type { StatusState } from "./status-state";

/** The major and minor version, such as `0.6`. */
export const CURRENT_RELEASE: string = MOLDAU_VERSION.split(".", 2).join(".");

/** The releases with other defaults, by the version that they report. */
const FORMER_RELEASES: ReadonlyMap<unknown, string> = new Map([
  ["0.1.0", "0.3"],
  ["0.4.0", "0.4"],
]);

export function releaseOf({ name, release }: StoredConnector, statuses: StatusState): string | undefined {
  return release ?? FORMER_RELEASES.get(statuses.connectors.get(name)?.version);
}

/** The release whose defaults a stored connector has. Undefined if it follows the worker's `MOLDAU_COMPATIBILITY`. */
export function defaultsOf(connector: StoredConnector, statuses: StatusState): string | undefined {
  const release = releaseOf(connector, statuses);
  return [...FORMER_RELEASES.values()].find((former) => former === release);
}

/** The properties that a task runs with. Clients and the stored configurations never get the added key. */
export function withRelease(properties: Properties, release: string | undefined): Properties {
  return release === undefined ? properties : { "moldau.compatibility": release, ...properties };
}
