// Groups items by key. They are divided among files by a hash of the key, so that only a bounded part of them is in memory.
import { createReadStream } from "node:fs";
import { appendFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Scope } from "../thread/scope";
import { hashOf } from "./hashes";

const FILES = 256;

/** `Item` must survive JSON, and begins with its key. */
export class KeyedFiles<Item extends readonly [string, ...unknown[]]> {
  private readonly files = Array.from({ length: FILES }, () => ({ pending: [] as string[], length: 0 }));
  private pendingLength = 0;

  /** `lengthMax` is the number of characters that may be in memory. */
  constructor(
    private readonly directory: string,
    private readonly lengthMax = 4 << 20,
  ) {}

  /** The characters in the files. */
  get length(): number {
    return this.files.reduce((sum, { length }) => sum + length, 0);
  }

  async add(items: readonly Item[]): Promise<void> {
    for (const item of items) {
      const line = JSON.stringify(item);
      this.files[hashOf(item[0]) % FILES]!.pending.push(line);
      this.pendingLength += line.length;
    }
    if (this.pendingLength > this.lengthMax) await this.flush();
  }

  /**
   * Folds the items of each key in their order, and yields the results for some keys at a time. A large file is read several
   * times, each time for some of its keys.
   */
  async *fold<State>(next: (state: State | undefined, item: Item) => State): AsyncGenerator<Map<string, State>> {
    for (const [index, { length }] of this.files.entries()) {
      const passes = Math.max(1, Math.ceil(length / this.lengthMax));
      for (let pass = 0; pass < passes; pass++) {
        const part = new Map<string, State>();
        for await (const lines of this.linesOf(index)) {
          for (const item of JSON.parse(`[${lines}]`) as Item[]) {
            if (passes > 1 && Math.floor(hashOf(item[0]) / FILES) % passes !== pass) continue;
            part.set(item[0], next(part.get(item[0]), item));
          }
        }
        yield part;
      }
    }
  }

  /** Yields whole items, separated by commas. */
  private async *linesOf(index: number): AsyncGenerator<string> {
    const { length, pending } = this.files[index]!;
    let rest = "";
    for await (const chunk of length > 0 ? createReadStream(this.pathOf(index), "utf8") : []) {
      const text = rest + (chunk as string);
      const end = text.lastIndexOf(",\n");
      if (end >= 0) yield text.slice(0, end);
      rest = end >= 0 ? text.slice(end + 2) : text;
    }
    yield pending.join();
  }

  private async flush(): Promise<void> {
    for (const [index, file] of this.files.entries()) {
      if (file.pending.length === 0) continue;
      const text = `${file.pending.splice(0).join(",\n")},\n`;
      await appendFile(this.pathOf(index), text);
      file.length += text.length;
    }
    this.pendingLength = 0;
  }

  private pathOf(index: number): string {
    return join(this.directory, String(index));
  }
}

/** Creates a temporary directory, which is removed at the latest when the job ends. */
export async function temporaryDirectory(scope: Scope): Promise<{ path: string; close(): Promise<void> }> {
  const path = await mkdtemp(join(tmpdir(), "moldau-verify-"));
  const remove = (): Promise<void> => rm(path, { recursive: true, force: true });
  const owned = scope.own({ close: remove });
  return {
    path,
    close() {
      scope.disown(owned);
      return remove();
    },
  };
}
