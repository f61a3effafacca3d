import { closeSync, ftruncateSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FileRange, type Piece } from "@moldau/base";
import { systemCalls } from "../system-calls";

// A file for each test of a spec file, and ranges of it for answers.

export const CONTENT = Buffer.from(Uint32Array.from({ length: 5_000_000 }, (_, i) => i).buffer);
let directory = "";
let file = 0;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "moldau-sendQueue-"));
  file = openSync(join(directory, "log"), "w+");
  writeSync(file, CONTENT);
});
afterEach(() => {
  closeSync(file);
  rmSync(directory, { recursive: true });
});

export const truncateFile = (sizeBytes: number) => ftruncateSync(file, sizeBytes);
export const range = (position: number, length: number) => new FileRange(file, position, length);
/** The bytes that pieces stand for. */
export const bytesOf = (pieces: readonly Piece[]) =>
  Buffer.concat(
    pieces.map((piece) =>
      piece instanceof FileRange ? CONTENT.subarray(piece.position, piece.position + piece.length) : piece,
    ),
  );

// Other systems have no sendfile here, and answers then never contain ranges of files.
export const onLinux = systemCalls() === undefined ? it.skip : it;
