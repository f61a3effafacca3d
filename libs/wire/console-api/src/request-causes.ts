/**
 * Why a request was slow or has failed: the values of the span attribute `moldau.cause`. The name of a role stands for the time
 * that no phase explains, such as the role's own work, its pauses, and the network on the way to it.
 */
export type RequestCause =
  | "follower"
  | "disk"
  | "bucket"
  | "quota"
  | "shard_load"
  | "election"
  | "quorum"
  | "mirror"
  | "client"
  | "blocked_gateway"
  | "gateway"
  | "broker"
  | "coordinator"
  | "controller"
  | "unavailable"
  | "error";

/** The recent slow or failed requests that have one cause. */
export interface SlowGroup {
  cause: RequestCause;
  /** The node that is responsible; null if none is known. */
  nodeId: number | null;
  /** Kafka's name of the error, if the cause is `error` or `unavailable`. */
  error: string | null;
  /** The host of the responsible node, if that is the gateway. Its id may mean nothing once it has stopped. */
  host: string | null;
  /** The cause in words, such as `waited for follower 3`. */
  text: string;
  requests: number;
  /** Of all slow and failed requests, from 0 to 1. */
  share: number;
  /** The longest delay, without the wait that the client had requested. */
  delayMs: number;
  /** These lists have the most frequent name first. */
  apis: string[];
  clients: string[];
  topics: string[];
  groups: string[];
  transactionalIds: string[];
  /** The trace with the longest delay. */
  traceId: string;
}
