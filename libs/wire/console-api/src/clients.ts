// The page with the clients.

/** A client as a gateway describes it; libs/wire/extensions/src/clients.ts explains the fields. */
export interface ClientRow
  extends
    Record<"principal" | "address", string>,
    Record<"clientId" | "software" | "softwareVersion" | "lastError", string | null>,
    Record<"bytesIn" | "bytesOut" | "requests" | "errors" | "throttleMs" | "connections", number> {
  gateways: number[];
  /** The first names, and the number of the others. */
  topics: { names: string[]; more: number };
  groups: { names: string[]; more: number };
}

export interface ClientFilter {
  gateway?: string;
  topic?: string;
  group?: string;
}

export interface ClientTotals {
  totals: Pick<ClientRow, "bytesIn" | "bytesOut" | "requests" | "errors" | "connections">;
  /** The reasons why clients are missing. */
  gaps: string[];
}
