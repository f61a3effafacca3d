import { type FileSystemRules, foldCase } from "@moldau/disk";
import type { MemoryFile } from "./memory-file";

export type Entry = MemoryFile | MemoryDirectory;

/** The current names in a directory, and those that a power cut may restore. Renaming a directory moves both. */
export class MemoryDirectory {
  readonly now = new Map<string, Entry>();
  durable = new Map<string, Entry>();
  readonly #rules: FileSystemRules;
  /** The names in `now` by their folded form, if the file system ignores case. */
  readonly #spellings = new Map<string, string>();

  constructor(rules: FileSystemRules) {
    this.#rules = rules;
  }

  /** The size of all files in this directory and below it. */
  get sizeBytes(): number {
    let bytes = 0;
    for (const each of this.now.values()) bytes += each instanceof MemoryDirectory ? each.sizeBytes : each.size;
    return bytes;
  }

  get(name: string): Entry | undefined {
    return this.now.get(this.#spellingOf(name));
  }

  /** An entry that is replaced keeps the spelling of its name. */
  set(name: string, entry: Entry): void {
    const spelling = this.#spellingOf(name);
    this.now.set(spelling, entry);
    if (this.#rules.foldsCase) this.#spellings.set(foldCase(spelling), spelling);
  }

  delete(name: string): void {
    const spelling = this.#spellingOf(name);
    this.now.delete(spelling);
    if (this.#rules.foldsCase) this.#spellings.delete(foldCase(spelling));
  }

  /** Whether the entry is in this directory or below it. */
  contains(entry: Entry): boolean {
    for (const each of this.now.values()) {
      if (each === entry || (each instanceof MemoryDirectory && each.contains(entry))) return true;
    }
    return false;
  }

  syncNames(): void {
    this.durable = new Map(this.now);
  }

  #spellingOf(name: string): string {
    const trimmed = this.#rules.reservesNames ? name.replace(/[. ]+$/, "") : name;
    return this.#rules.foldsCase ? (this.#spellings.get(foldCase(trimmed)) ?? trimmed) : trimmed;
  }
}
