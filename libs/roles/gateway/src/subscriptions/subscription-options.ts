import type { Clock, NodeId } from "@moldau/base";
import type { BrokerDefinition } from "@moldau/contracts";
import type { ServiceFor } from "@moldau/rpc";
import type { CacheMemory } from "./cache-memory";
import type { FetchMarks } from "./fetch-marks";

export interface SubscriptionOptions {
  readonly subscriptionId: number;
  /** The isolation level of the first consumer. It is the only one that a broker serves unless it shares reads. */
  readonly isolationLevel: number;
  readonly rackId: string;
  /**
   * True: the broker reports every change of the partitions, so their batches stay valid, and the gateway reads what it lacks.
   * False for a broker in the same process, whose reads cost no more than those of the cache. That broker sends only small
   * amounts of new records, which are served briefly.
   */
  readonly sharesReads: boolean;
  readonly callerNodeId: NodeId;
  readonly broker: () => ServiceFor<typeof BrokerDefinition, "gateway">;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly memory: CacheMemory;
  readonly marks: FetchMarks;
  /** The broker has sent this many bytes of records for the cache. */
  readonly onReceived: (sizeBytes: number) => void;
}
