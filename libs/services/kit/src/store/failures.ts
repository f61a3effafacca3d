import { HttpError } from "../http-error";

/** The HTTP status of each way in which a store can fail a request. */
const statuses = {
  recordTooLarge: 413,
  readStalled: 504,
  queueFull: 429,
  noLeader: 503,
  /** The records were written, but the decision behind them did not know all records before them. */
  concurrentWrite: 503,
  forwardingFailed: 502,
} as const;

export type StoreFailure = keyof typeof statuses;

/** Lets a service report the store's failures with its own error codes. */
export type CreateError = (failure: StoreFailure, message: string) => Error;

export const createHttpError: CreateError = (failure, message) => new HttpError(statuses[failure], message);

/** This node is not the leader, and nothing was written. `LeaderForwarder` then forwards the request. */
export class NotLeader extends Error {}
