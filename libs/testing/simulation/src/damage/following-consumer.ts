import { ReadEpochs } from "@moldau/client";
import { lastOffset, readBatchHeader } from "@moldau/record-batch";
import type { Client } from "../clients/client";
import { validatePosition } from "../clients/validate-position";
import { entriesOf } from "./files";
import { Broken, idOf } from "./model";

/**
 * A consumer that keeps its position through all incidents, with the truncation logic of the real client. It sees the batches of each
 * complete reading, and so knows whether that logic has missed a record that was replaced below its position.
 */
export class FollowingConsumer {
  readonly #epochs = new ReadEpochs();
  readonly #consumed = new Map<number, string>();
  #position = 0;

  /** Returns whether this leader's batches may be passed to `see`. */
  async validate(client: Client, leader: Parameters<typeof validatePosition>[2]): Promise<boolean> {
    const validity = await validatePosition(client, this.#epochs, leader);
    if (typeof validity === "number") this.#position = validity;
    return validity !== "unknown";
  }

  see(batch: Buffer): void {
    const header = readBatchHeader(batch, 0);
    const isNew = header.baseOffset >= this.#position;
    for (const entry of entriesOf(batch)) {
      const consumed = this.#consumed.get(entry.offset) ?? idOf(entry);
      if (isNew) this.#consumed.set(entry.offset, idOf(entry));
      else if (consumed !== idOf(entry))
        throw new Broken(
          "truncation-missed",
          `a consumer at ${this.#position} skips the new record at ${entry.offset}`,
        );
    }
    if (!isNew) return;
    this.#position = lastOffset(header) + 1;
    this.#epochs.add({
      leaderEpoch: header.partitionLeaderEpoch,
      firstOffset: header.baseOffset,
      endOffset: this.#position,
    });
  }
}
