// Reads and replaces the cluster's record, in the user's ZooKeeper or in the stand-in for one that a script starts in this container.
import { existsSync } from "node:fs";
import type { ClusterRecord } from "../decide/cluster-record";
import { parseConnect } from "../decide/zookeeper-connect";
import { EMBEDDED_FOLDER, EmbeddedStore } from "./embedded-store";
import { ZooKeeperStore } from "./zookeeper-store";

export interface Reading {
  readonly record: ClusterRecord;
  /** The ids of the registered brokers of Apache Kafka. */
  readonly kafkaIds: readonly string[];
  /** The number of running brokers of release 0.7, which announce themselves in nodes of their own. */
  readonly earlierCount: number;
  /** Whether only this container can reach the record. */
  readonly isEmbedded: boolean;
  /** Resolves with false if the record has changed since it was read. */
  replace(record: ClusterRecord): Promise<boolean>;
}

export interface RecordStore extends Disposable {
  /** Rejects if ZooKeeper does not respond in time, as `replace` does. A later call connects again. */
  read(): Promise<Reading>;
}

export function openRecordStore(text: string): RecordStore {
  const connect = parseConnect(text);
  const zooKeeper = new ZooKeeperStore(connect);
  return {
    // Scripts start the embedded ZooKeeper in the background, so its folder may appear at any time.
    read: () => (connect.isLocal && existsSync(EMBEDDED_FOLDER) ? new EmbeddedStore() : zooKeeper).read(),
    [Symbol.dispose]: () => zooKeeper.disconnect(),
  };
}
