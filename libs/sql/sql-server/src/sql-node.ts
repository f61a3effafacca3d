import type { Authenticator, Caller, Forwarder } from "@moldau/services-kit";
import type { FunctionRegistry } from "@moldau/sql";
import type { Session } from "@moldau/sql-engine";
import type { StreamsRuntime } from "@moldau/streams";
import type { CaptureWatch } from "./captures/capture-watch";
import type { CommandStore } from "./commands/command-store";
import type { ConnectClient } from "./connectors/connect-client";
import type { NodeSettings } from "./options";
import type { ClusterCleaner } from "./persistent/clean-up";
import type { ProcessingLog } from "./persistent/processing-log";
import type { QueryRunner } from "./persistent/query-runner";
import type { SharedIncidents } from "./persistent/shared-incidents";
import type { AclWatch } from "./security/acl-watch";
import type { Authorizer } from "./security/authorizer";
import type { CallerClients } from "./security/caller-clients";
import type { Admission } from "./shared-views/admission";
import type { SharedViews } from "./shared-views/shared-views";

/** The parts of one server, as its routes and statements use them. */
export interface SqlNode {
  readonly settings: NodeSettings;
  readonly functions: FunctionRegistry;
  readonly store: CommandStore;
  readonly runner: QueryRunner;
  readonly sharedIncidents: SharedIncidents;
  readonly captures: CaptureWatch;
  readonly runtime: StreamsRuntime;
  readonly sharedViews: SharedViews;
  readonly admission: Admission;
  readonly cleaner: ClusterCleaner;
  readonly processingLog: ProcessingLog;
  readonly authenticator: Authenticator;
  readonly authorizer: Authorizer;
  readonly acls: AclWatch;
  readonly clients: CallerClients;
  readonly forwarder: Forwarder;
  readonly connect: ConnectClient;
}

/** The current catalog, with clients that have the caller's credentials. */
export function sessionOf(node: SqlNode, caller: Caller, properties: Readonly<Record<string, string>>): Session {
  return {
    catalog: node.store.state.catalog,
    ports: node.clients.of(caller).ports,
    functions: node.functions,
    obstacleToSharing: node.admission.obstacleToSharing,
    properties: { ...node.settings.properties, ...properties },
  };
}
