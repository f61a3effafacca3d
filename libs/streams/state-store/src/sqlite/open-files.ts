export interface OpenFile {
  /** Closes the file. Its next use opens it again. */
  release(): void;
}

/** An open file takes two descriptors, and up to 2 MiB for its cache of pages. */
export const OPEN_FILES_MAX = 32;

/** Limits the number of state files that are open at once. */
export class OpenFiles {
  countMax = OPEN_FILES_MAX;
  readonly #files = new Set<OpenFile>();

  /** Call it outside of transactions. It may close the files that have been open the longest. */
  add(file: OpenFile): void {
    while (this.#files.size >= this.countMax) this.#files.values().next().value!.release();
    this.#files.add(file);
  }

  remove(file: OpenFile): void {
    this.#files.delete(file);
  }
}

/** Descriptors and memory belong to the process, so all state directories share the limit. */
export const openFiles = new OpenFiles();
