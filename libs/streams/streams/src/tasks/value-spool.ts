import { closeSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { deserialize, serialize } from "node:v8";
import type { SpilledValues } from "@moldau/topology";

/** Keeps copies of plain values in a temporary file, which exists until all of them have been taken or discarded. */
export class ValueSpool {
  private file: { readonly descriptor: number; size: number; parts: number } | undefined;

  constructor(private readonly path: string) {
    // A process that was killed may have left it.
    rmSync(path, { force: true });
  }

  readonly spill = <T>(values: readonly T[]): SpilledValues<T> => {
    const file = (this.file ??= { descriptor: openSync(this.path, "w+", 0o600), size: 0, parts: 0 });
    const position = file.size;
    const length = write(file.descriptor, serialize(values), position);
    file.size += length;
    file.parts++;
    const discard = (): void => {
      if (--file.parts > 0) return;
      this.file = undefined;
      closeSync(file.descriptor);
      rmSync(this.path, { force: true, recursive: true, maxRetries: 5 });
    };
    const take = (): T[] => {
      const bytes = Buffer.allocUnsafe(length);
      const read = readSync(file.descriptor, bytes, 0, length, position);
      discard();
      if (read === length) return deserialize(bytes) as T[];
      throw new Error(`The file ${this.path} was truncated while it was in use. Start the application again.`);
    };
    return { take, discard };
  };
}

function write(descriptor: number, bytes: Buffer, position: number): number {
  let done = 0;
  while (done < bytes.length) done += writeSync(descriptor, bytes, done, bytes.length - done, position + done);
  return done;
}
