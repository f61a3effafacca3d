import { Coalesced } from "../coalesced";
import type { Environment } from "../environment";
import { writeEpochs } from "../files/checkpoint-files";
import { writeEpochFile } from "../files/epoch-checksum";
import type { LeaderEpochs } from "../files/leader-epochs";
import type { LogIo } from "./log-io";

/**
 * The file with a log's leader epochs. New epochs are written to it when batches of them are flushed, not at once as in Kafka: a broker
 * that becomes the leader of a thousand partitions would sync two thousand times. Until then a recovery finds them in the batches.
 */
export class EpochFile {
  readonly #environment: Environment;
  readonly #io: LogIo;
  readonly #path: string;
  readonly #epochs: LeaderEpochs;
  readonly #onUnsyncedName: () => void;
  readonly #save: Coalesced;
  /** Start offset of the first epoch that the file lacks; Infinity if it has all of them. */
  #unsavedFrom: number;
  /** Whether the next write syncs the directory. A flush does that itself, once for all files. */
  #syncsName = false;

  constructor(
    environment: Environment,
    io: LogIo,
    log: { path: string; epochs: LeaderEpochs; epochsUnsaved: boolean },
    onUnsyncedName: () => void,
  ) {
    this.#onUnsyncedName = onUnsyncedName;
    this.#environment = environment;
    this.#io = io;
    this.#path = log.path;
    this.#epochs = log.epochs;
    this.#unsavedFrom = log.epochsUnsaved ? -1 : Infinity;
    this.#save = new Coalesced(() => this.#write());
  }

  /** Records the start of an epoch. */
  assign(epoch: number, startOffset: number): void {
    if (!this.#epochs.assign(epoch, startOffset)) return;
    this.#unsavedFrom = Math.min(this.#unsavedFrom, startOffset);
  }

  save(): Promise<void> {
    this.#syncsName = true;
    return this.#save.run();
  }

  /** Resolves when the file has all epochs with batches. The caller syncs the directory. */
  saveIfDue(logEndOffset: number): Promise<void> {
    // An epoch without batches need not be written, but earlier ones may have some.
    return this.#unsavedFrom < logEndOffset ? this.#save.run() : this.#save.idle();
  }

  idle(): Promise<void> {
    return this.#save.idle();
  }

  async #write(): Promise<void> {
    this.#unsavedFrom = Infinity;
    const syncDirectory = this.#syncsName;
    this.#syncsName = false;
    const text = writeEpochs(this.#epochs.entries);
    await this.#io.run("Writing the leader epochs", this.#path, () =>
      writeEpochFile(this.#environment.disk, this.#path, text, { syncDirectory }),
    );
    if (!syncDirectory) this.#onUnsyncedName();
  }
}
