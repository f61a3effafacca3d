// The rows of views that follow commits, as of one commit, for as long as a query reads them.
import { HttpError } from "@moldau/services-kit";
import type { StoreSnapshot } from "@moldau/streams";
import type { ViewSnapshot } from "../host";

/** The status with which a server reports that a view has no whole result yet. */
export const NOT_COMPUTED = 409;

/** Where a query finds several views at one commit: by name on this server, or under an id on another. */
export type Pinned =
  | { readonly local: ReadonlyMap<string, ViewSnapshot>; readonly remote?: undefined }
  | { readonly local?: undefined; readonly remote: { readonly url: string; readonly id: string } };

/**
 * Yields the entries, and throws 503 once the snapshot is lost. A scan pauses between entries, and the view's task may stop
 * meanwhile.
 */
export function* whileReadable<T>(snapshot: StoreSnapshot, entries: () => Iterable<T>): Iterable<T> {
  const check = (): void => {
    if (snapshot.problem !== undefined) throw new HttpError(503, snapshot.problem);
  };
  check();
  for (const entry of entries()) {
    yield entry;
    check();
  }
}
