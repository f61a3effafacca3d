import type { Config } from "@moldau/config";

/** How the time for a clean stop (`moldau.shutdown.timeout.ms`) is divided. */
export interface StopTimes {
  /** The process ends after this time without progress, whatever is left to do. */
  readonly processMs: number;
  /** How long a coordinator waits for its successors to read the logs of its shards. */
  readonly readAheadMs: number;
  /** How long a standalone gateway keeps its addresses for the jobs of share groups. Part of `gatewayMs`. */
  readonly shareJobsMs: number;
  /** How long a node waits for the controller to move its leaders, shards or addresses. The rest is for flushing and closing. */
  readonly handoverMs: number;
  /** How long a broker uploads to tiered storage after its handover, which takes its full time only without a controller. */
  readonly uploadMs: number;
  /** With a configured timeout, uploads end this long after the beginning of the stop, even if the store responds. */
  readonly lastUploadMs: number;
  /** The time over which a gateway closes the connections of its clients. */
  readonly clientsMs: number;
  /** How long a gateway without a broker, which has nothing to flush, may take to send its clients to the others. */
  readonly gatewayMs: number;
}

export function stopTimes(config: Pick<Config, "number">): StopTimes {
  const timeoutMs = config.number("moldau.shutdown.timeout.ms");
  return {
    processMs: timeoutMs - 500,
    readAheadMs: 0.2 * timeoutMs,
    shareJobsMs: 0.2 * timeoutMs,
    handoverMs: 0.4 * timeoutMs,
    uploadMs: 0.4 * timeoutMs,
    lastUploadMs: 0.7 * timeoutMs,
    clientsMs: 0.3 * timeoutMs,
    gatewayMs: 0.75 * timeoutMs,
  };
}
