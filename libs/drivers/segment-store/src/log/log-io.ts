import { KafkaError } from "@moldau/base";
import type { LogHome } from "../environment";
import { errnoOf, isMissing, StorageError } from "../storage-error";

/** Rejects calls to a log that was closed or deleted, or whose directory is offline, and handles I/O errors. */
export class LogIo {
  readonly #home: LogHome;
  readonly #path: string;
  /** How the log ended. The error is created on demand, since its stack trace is costly for thousands of logs. */
  #ending: string | undefined;

  constructor(home: LogHome, path: string) {
    this.#home = home;
    this.#path = path;
  }

  /** Makes all later calls fail. `what` completes their message, as in "the log … was deleted". */
  end(what: string): void {
    this.#ending = what;
  }

  get #gone(): StorageError | undefined {
    if (this.#ending === undefined) return undefined;
    return new StorageError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, this.#path, `the log ${this.#path} ${this.#ending}`);
  }

  get isGone(): boolean {
    return this.#ending !== undefined;
  }

  /** The error with which calls to the log fail; undefined while the log is usable. */
  refusal(): StorageError | undefined {
    return this.#home.offline ?? this.#gone;
  }

  throwIfRefused(): void {
    const refused = this.refusal();
    if (refused) throw refused;
  }

  /**
   * Runs work on the disk. An I/O error takes the whole directory offline, unless the files are missing because the log was deleted
   * meanwhile.
   */
  async run<T>(doing: string, path: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof StorageError || errnoOf(error) === undefined) throw error;
      if (this.#gone && isMissing(error)) throw this.#gone;
      throw this.#home.fail(doing, path, error);
    }
  }
}
