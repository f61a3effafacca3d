/** The classes of requests that stores bill differently. Every request of a multipart upload is a "put". */
export type StoreOperation = "get" | "put" | "list" | "delete";

/** One HTTP attempt, or one call of a directory store. */
export interface StoreRequest {
  operation: StoreOperation;
  /** A missing object and a failed condition are expected responses, and count as "ok". */
  outcome: "ok" | "error";
  sentBytes: number;
  receivedBytes: number;
  durationMs: number;
}

export type RequestListener = (request: StoreRequest) => void;
