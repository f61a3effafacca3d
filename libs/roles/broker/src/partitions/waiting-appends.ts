import type { KafkaErrorCode } from "@moldau/base";

type Done = (error: KafkaErrorCode) => void;

/** A partition's appends that wait for replicas or the disk, by wait id. Most often there is one, and a Map would grow and shrink for each. */
export class WaitingAppends {
  #firstId = 0;
  #first: Done | undefined;
  #others: Map<number, Done> | undefined;

  get size(): number {
    return (this.#first === undefined ? 0 : 1) + (this.#others?.size ?? 0);
  }

  add(waitId: number, done: Done): void {
    if (this.#first !== undefined) return void (this.#others ??= new Map()).set(waitId, done);
    this.#firstId = waitId;
    this.#first = done;
  }

  /** Removes a wait; undefined if it was removed before. */
  take(waitId: number): Done | undefined {
    const isFirst = waitId === this.#firstId;
    const done = isFirst ? this.#first : this.#others?.get(waitId);
    if (isFirst) this.#first = undefined;
    else this.#others?.delete(waitId);
    return done;
  }
}
