import { createAdmin, type Admin, type ClientOptions } from "@moldau/client";
import type { TestClientOptions, TestCluster, TestNode } from "./api";
import type { ServiceUrls } from "./processes/services";

/** What does not change while a cluster runs. It can be sent as JSON. */
export interface ClusterFacts extends ServiceUrls {
  readonly client: TestClientOptions;
  /** Why `client` cannot connect, if the user has secured the listener. */
  readonly clientProblem?: string | undefined;
  readonly nodes: readonly TestNode[];
  readonly dataDir: string;
  /** Where the faults of this run count their hits. */
  readonly faultsDir: string;
  /** The options `apply` and `secretsDir`, as absolute paths. */
  readonly files: readonly string[];
  readonly secretsDir: string;
}

/** The operations that need the process that owns the cluster. The names of their options are already checked. */
export interface ClusterControl extends Pick<
  TestCluster,
  | "settled"
  | "reset"
  | "cutConnections"
  | "failRequests"
  | "delayRequests"
  | "advertiseExternally"
  | "metrics"
  | "restart"
  | "stop"
> {
  stopNode(nodeId: number): Promise<void>;
  killNode(nodeId: number): Promise<void>;
  startNode(nodeId: number): Promise<void>;
  restartNode(nodeId: number): Promise<void>;
}

/** The prefix of the client ids of the testkit and its services, which faults do not affect. */
export const OWN_CLIENT_ID = "moldau-testkit";

export function ownClientOptions({
  client,
  clientProblem,
}: Pick<ClusterFacts, "client" | "clientProblem">): ClientOptions {
  if (clientProblem !== undefined) throw new Error(clientProblem);
  return { ...client, clientId: OWN_CLIENT_ID };
}

export function ownAdmin(facts: Pick<ClusterFacts, "client" | "clientProblem">, timeoutMs?: number): Admin {
  return createAdmin({ ...ownClientOptions(facts), timeoutMs });
}
