import type { NodeId } from "@moldau/base";
import { NotLeaderError, SupersededError } from "./quorum";

export interface Waiting<T> {
  resolve(value: T): void;
  reject(error: Error): void;
}

/** Where a proposal is in the log. */
export interface LogPosition {
  index: number;
  epoch: number;
}

/** The callers of `propose` and `readBarrier` that have no response yet. */
export class WaitingCallers {
  readonly #proposals = new Map<number, Waiting<LogPosition> & { epoch: number }>();
  readonly #reads = new Map<number, Waiting<void>>();
  #nextRead = 1;

  /** Registers a caller whose entry is in the leader's log, and waits for the majority. */
  proposed({ index, epoch }: LogPosition, caller: Waiting<LogPosition>): void {
    this.#proposals.set(index, { ...caller, epoch });
  }

  committed({ index, epoch }: LogPosition): void {
    const proposal = this.#proposals.get(index);
    if (proposal === undefined) return;
    this.#proposals.delete(index);
    if (proposal.epoch === epoch) proposal.resolve({ index, epoch });
    else proposal.reject(new SupersededError(index, proposal.epoch));
  }

  /** Rejects the proposals that another leader may replace. */
  refuseProposals(except: (proposal: LogPosition) => boolean): void {
    for (const [index, { epoch, reject }] of this.#proposals) {
      if (except({ index, epoch })) continue;
      this.#proposals.delete(index);
      reject(new SupersededError(index, epoch));
    }
  }

  /** Returns the id of the read. */
  reading(caller: Waiting<void>): number {
    const id = this.#nextRead++;
    this.#reads.set(id, caller);
    return id;
  }

  mayRead(id: number): void {
    this.#takeRead(id)?.resolve();
  }

  refuseRead(id: number, leaderId: NodeId): void {
    this.#takeRead(id)?.reject(new NotLeaderError(leaderId));
  }

  refuseAll(leaderId: NodeId): void {
    this.refuseProposals(() => false);
    for (const id of [...this.#reads.keys()]) this.refuseRead(id, leaderId);
  }

  #takeRead(id: number): Waiting<void> | undefined {
    const read = this.#reads.get(id);
    this.#reads.delete(id);
    return read;
  }
}
