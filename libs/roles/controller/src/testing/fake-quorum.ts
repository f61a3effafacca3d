import { atOnce } from "@moldau/base";
import { packEntry, record, type MetadataRecord, writeMetadataRecord } from "@moldau/metadata";
import {
  NotLeaderError,
  ProposalRefusedError,
  SupersededError,
  type CommittedEntry,
  type ListenerResult,
  type LoadedSnapshot,
} from "../quorum";

interface Pending {
  index: number;
  payload: Uint8Array;
  resolve(at: { index: number; epoch: number }): void;
  reject(error: Error): void;
}

/** A quorum that commits only when the test calls `commit`. */
export class FakeQuorum {
  isActive = true;
  leaderId = 201;
  epoch = 1;
  bytesSinceSnapshot = 0;
  /** Number of proposals that will be refused next. */
  refusals = 0;
  readonly pending: Pending[] = [];
  readonly saved: number[] = [];
  private nextIndex = 1;
  private readonly committed: ((entry: CommittedEntry) => ListenerResult)[] = [];
  private readonly loaded: ((snapshot: LoadedSnapshot) => ListenerResult)[] = [];

  propose(payload: Uint8Array): Promise<{ index: number; epoch: number }> {
    return new Promise((resolve, reject) => {
      if (!this.isActive) return reject(new NotLeaderError(this.leaderId));
      if (this.refusals > 0) {
        this.refusals--;
        return reject(new ProposalRefusedError("too many uncommitted entries"));
      }
      this.pending.push({ index: this.nextIndex++, payload, resolve, reject });
    });
  }

  readBarrier(): Promise<void> {
    return Promise.resolve();
  }

  onCommitted(listener: (entry: CommittedEntry) => ListenerResult): void {
    this.committed.push(listener);
  }
  onSnapshotLoaded(listener: (snapshot: LoadedSnapshot) => ListenerResult): void {
    this.loaded.push(listener);
  }
  saveSnapshot(index: number): Promise<void> {
    this.saved.push(index);
    this.bytesSinceSnapshot = 0;
    return Promise.resolve();
  }

  private notify<T>(listeners: readonly ((event: T) => ListenerResult)[], event: T): void {
    for (const listener of listeners) {
      const steps = listener(event);
      if (steps) atOnce(steps);
    }
  }

  /** Commits the oldest proposals. */
  commit(count = this.pending.length): void {
    for (const { index, payload, resolve } of this.pending.splice(0, count)) {
      this.bytesSinceSnapshot += payload.length;
      this.notify(this.committed, { index, epoch: this.epoch, payload });
      resolve({ index, epoch: this.epoch });
    }
  }

  /** Commits records of another controller. */
  commitOthers(...records: MetadataRecord[]): number {
    const index = this.nextIndex++;
    const payload = packEntry(records.map(writeMetadataRecord));
    this.notify(this.committed, { index, epoch: this.epoch, payload });
    return index;
  }

  load(index: number, records: readonly MetadataRecord[]): void {
    this.nextIndex = Math.max(this.nextIndex, index + 1);
    const bytes = packEntry(records.map(writeMetadataRecord));
    this.notify(this.loaded, { index, epoch: this.epoch, bytes });
  }

  /** Another controller becomes the leader. The outcome of all pending proposals is unknown. */
  lose(): void {
    this.isActive = false;
    for (const { index, reject } of this.pending.splice(0)) reject(new SupersededError(index, this.epoch));
  }
}

export const feature = (name: string, featureLevel = 1) => record("FeatureLevelRecord", { name, featureLevel });

export const registration = (brokerId: number, fenced = false, rpcPort?: number) =>
  record("RegisterBrokerRecord", {
    brokerId,
    incarnationId: `${brokerId}`.padStart(22, "A"),
    brokerEpoch: -1,
    endPoints: rpcPort === undefined ? [] : [{ name: "RPC", host: "h", port: rpcPort, securityProtocol: 0 }],
    rack: null,
    fenced,
    inControlledShutdown: false,
    logDirs: [],
  });

/** Runs everything that does not wait for a timer. */
export async function settle(): Promise<void> {
  for (let i = 0; i < 20; i++) await Promise.resolve();
}
