import { createAdmin, type Admin, type ClientOptions } from "@moldau/client";
import type { TestClientOptions, TestNode } from "./api";
import type { FaultRule } from "./faults/fault-rule";
import type { ServiceUrls } from "./processes/services";

/** What does not change while a cluster runs. It can be sent as JSON. */
export interface ClusterFacts extends ServiceUrls {
  readonly client: TestClientOptions;
  /** Why `client` cannot connect, if the user has secured the listener. */
  readonly clientProblem?: string | undefined;
  readonly nodes: readonly TestNode[];
  readonly dataDir: string;
  /** The options `apply` and `secretsDir`, as absolute paths. */
  readonly files: readonly string[];
  readonly secretsDir: string;
}

/** The operations that Kafka's protocol lacks. Arguments and results can be sent as JSON. */
export interface ClusterControl {
  stopNode(nodeId: number, how: "cleanly" | "kill"): Promise<void>;
  startNode(nodeId: number): Promise<void>;
  restartNode(nodeId: number): Promise<void>;
  addFault(rule: FaultRule): Promise<void>;
  removeFault(id: string): Promise<void>;
  cutConnections(filter: { clientId?: string | undefined }): Promise<number>;
  /** Removes all faults, and starts the stopped nodes. */
  recover(): Promise<void>;
  advertiseExternally(addresses: readonly string[]): Promise<void>;
  /** What the cluster has still to do; null if it has settled. */
  unsettledReason(): Promise<string | null>;
  metrics(): Promise<string>;
  restart(): Promise<void>;
  stop(): Promise<void>;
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
