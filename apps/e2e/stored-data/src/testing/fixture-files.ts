// A fixture is an archive of what a release stored, and a JSON file of what it reported.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { zstdDecompressSync } from "node:zlib";
import { parseTar } from "nanotar";

const TESTDATA = join(__dirname, "../../testdata");

export const archivePath = (minor: number): string => join(TESTDATA, `0.${minor}.tar.zst`);
export const reportPath = (minor: number): string => join(TESTDATA, `0.${minor}.json`);

export function recordedMinors(): number[] {
  return readdirSync(TESTDATA).flatMap((name) => /^0\.(\d+)\.tar\.zst$/.exec(name)?.slice(1).map(Number) ?? []);
}

/** Returns a new temporary folder, which the caller removes. */
export function extract(minor: number): string {
  const folder = mkdtempSync(join(tmpdir(), "moldau-stored-"));
  for (const { name, type, data } of parseTar(zstdDecompressSync(readFileSync(archivePath(minor))))) {
    const path = join(folder, name);
    mkdirSync(type === "directory" ? path : dirname(path), { recursive: true });
    if (type === "file") writeFileSync(path, data ?? "");
  }
  return folder;
}

/** Converts an observation to the form that a report has. */
export function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (_, part: unknown) => (typeof part === "bigint" ? `${part}n` : part)));
}
