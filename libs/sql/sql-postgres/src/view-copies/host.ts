import type { Admin } from "@moldau/client";
import type { Forwarder } from "@moldau/services-kit";
import type { QueryHost } from "@moldau/sql-queries";

/** What copies of views need from the SQL server. */
export interface ViewCopyHost {
  readonly queries: QueryHost;
  /** An admin client with the server's own credentials. */
  readonly admin: Admin;
  readonly forwarder: Forwarder;
}
