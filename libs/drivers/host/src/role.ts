import type { DynamicConfig } from "@moldau/config";
import type { Clock, NodeId, Random, Uuid } from "@moldau/base";
import type { Disk } from "@moldau/disk";
import type { MetadataImage } from "@moldau/metadata";
import type { MetadataObserver } from "@moldau/metadata-observer";
import type { ClusterRole, Peers, PeersOf, ServiceRegistry } from "@moldau/rpc";
import type { Access } from "@moldau/security";
import type { ClusterActivity } from "./console/cluster-activity";
import type { FactExchange } from "./console/fact-exchange";
import type { NodeMarkers } from "./registration/node-markers";
import type { SharedPort } from "./shared-port";
import type { AuditLog, Telemetry } from "@moldau/telemetry";

/** Clock, random numbers and disk. A simulation replaces them. */
export interface Environment {
  clock: Clock;
  random: Random;
  disk: Disk;
}

/** What a process gives each role that it hosts. Without `Name`, `peers` has only the methods that every role may call. */
export interface RoleContext<Name extends ClusterRole = ClusterRole> extends Environment {
  nodeId: NodeId;
  /** Identifies this start of the node, so that metadata from before it can be recognized. */
  incarnationId: Uuid;
  /** The current configuration, dynamic values first. Read keys that may change at the time of use. */
  config: DynamicConfig;
  telemetry: Telemetry;
  /** Stubs of the other roles: the implementation itself if they share the process, otherwise gRPC. */
  peers: PeersOf<Name>;
  /** Where the role offers its services, for this process and for others. */
  services: ServiceRegistry;
  /** The cluster's metadata as this process knows it. The controller role feeds it and does not use it. */
  observer: MetadataObserver;
  /**
   * The authorizer. A request is checked by the role that knows its resource names. The controller has its own, based on its own
   * metadata.
   */
  access: Access;
  /** Where changes, denials and logins are recorded, if the configuration asks for it. */
  audit?: AuditLog | undefined;
  /** The facts for the health checks and the pipeline's graph. */
  facts?: FactExchange | undefined;
  /** The nodes and the clients of the whole cluster. */
  activity?: ClusterActivity | undefined;
  /** Facts that a role adds to the node's registration; see `node-markers.ts`. */
  markers?: NodeMarkers | undefined;
  /** The ports that this node's clients share with the other roles. The first is that of the RPC listener. */
  sharedPorts?: readonly SharedPort[] | undefined;
  /**
   * The active controller's metadata, for a process that may have no observer. The host takes the addresses of other
   * nodes from them, and warns of the node's settings that they override.
   */
  onControllerImage?(image: MetadataImage): void;
  /** Marks a step of the role's start that only other nodes can end. The process meanwhile reports `reason`, and can be stopped. */
  waitDuringStart?<T>(reason: string, wait: Promise<T>): Promise<T>;
  /** A stopping role has finished a part of its work, so the shutdown timeout begins again. */
  onStopProgress?: (() => void) | undefined;
  /** Reports a failure after which the role cannot continue. The host logs it, stops cleanly and exits with status 1. */
  fatal(error: Error): void;
}

/** A role that an app can start. */
export type Role<Name extends ClusterRole = ClusterRole> = {
  [Each in Name]: {
    readonly name: Each;
    /** This is a property, because the compiler would let a method demand the context of another role. */
    readonly start: (context: RoleContext<Each>) => Promise<RunningRole>;
  };
}[Name];

/** A context with which any role can be started. Only the code that starts roles holds one. */
export type HostContext = RoleContext & { peers: Peers };

export interface ReadinessQuery {
  /** `/readyz?in-sync`: a broker is also unready while it has fallen behind. */
  readonly inSync?: boolean;
}

export interface RunningRole {
  /** Returns an empty result when the role can serve; otherwise what it waits for, in words ("no active controller yet"). */
  notReady(query?: ReadinessQuery): string[];
  /** The background work that is due and unfinished, in words, such as uploads. It does not affect readiness. */
  pendingWork?(): string[] | Promise<string[]>;
  /** Set if the role has its own copy of the metadata, instead of the process's observer. */
  metadataOffset?(): number;
  /** `host:port` of the addresses for Kafka clients, bootstrap first. Only gateways have them. */
  kafkaAddresses?(): string[];
  /** First part of a clean stop: moves leaders away and accepts nothing new. */
  drain(): Promise<void>;
  /** Second part: finishes what is in progress, flushes, closes. */
  stop(): Promise<void>;
}
