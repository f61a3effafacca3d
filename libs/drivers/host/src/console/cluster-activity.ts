// How a gateway learns the clients of all gateways. They are not facts of the health checks, because they can be many, and
// are collected only for a caller that asks for them.
import type { NodeId } from "@moldau/base";
import type { KnownNode, ProcessReport } from "@moldau/console-api";
import type { ClientDescription } from "@moldau/extensions";

export interface GatewayClients {
  nodeId: NodeId;
  clients: ClientDescription[];
  /** The clients that were left out because of a limit. */
  omitted: number;
  /** Set while the gateway has no room for further topics of clients. */
  omitsTopics: boolean;
}

/** Returns the clients of one gateway; with a limit, the busiest. */
export type ClientSource = (limit?: number) => Promise<GatewayClients>;

/** The part "clients" of a process's report. Its `load` has only the latest sample. Release 0.7 sends neither field. */
export interface ActivityReport extends ProcessReport {
  gateways?: GatewayClients[] | undefined;
  /** The records that each group has not committed, once that has been measured. */
  lags?: [groupId: string, records: number][] | undefined;
}

export interface ClusterActivity {
  provideClients(source: ClientSource): void;
  /** The nodes of all roles, including controllers, which do not register. */
  nodes(): Promise<KnownNode[]>;
  /** The node whose response, or lack of one, has ended the latest collection of reports or facts. */
  readonly lastAwaitedId: NodeId | undefined;
  /** One for each process that responds. */
  reports(part: "clients"): Promise<ActivityReport[]>;
}
