import { CacheClient } from "@moldau/fetch";
import type { BrokerRoute } from "./broker-route";

/** A connection that has fetched. */
export class FetchingClient extends CacheClient {
  /** The route of the fetch with which the cache has admitted it. */
  route: BrokerRoute | undefined;
  /** Whether its previous read at the brokers has reached the ends of its partitions. */
  isCaughtUp = false;
}
