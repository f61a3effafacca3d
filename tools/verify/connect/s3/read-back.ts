import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { delimiter, join } from "node:path";

/** `duckdb` takes a query. `pyarrow` takes a Parquet file, and `fastavro` an Avro file. */
export type Reading = readonly [reader: "duckdb" | "pyarrow" | "fastavro", argument: string];
export type Row = Record<string, unknown>;

export const NO_READERS = "no python3 on PATH has duckdb, pyarrow, fastavro and cramjam";

const SCRIPT = join(__dirname, "read-back.py");
const PROBE = `import importlib.util as u; exit(not all(map(u.find_spec, ["duckdb", "pyarrow", "fastavro", "cramjam"])))`;
const python = process.env.PATH?.split(delimiter)
  .map((directory) => join(directory, "python3"))
  .find((path) => spawnSync(path, ["-c", PROBE]).status === 0);

export const hasReaders = python !== undefined;

/** The rows of each reading. Times, decimals and large integers are text, and bytes are hexadecimal. */
export function readBack(readings: readonly Reading[]): Row[][] {
  const options = { input: JSON.stringify(readings), encoding: "utf8", maxBuffer: 1 << 30 } as const;
  return JSON.parse(execFileSync(python!, [SCRIPT, "read"], options)) as Row[][];
}

/** Copies `BUCKET/FOLDER` with pyarrow's S3 client. */
export function download(source: string, { target, env }: { target: string; env: Record<string, string> }): void {
  execFileSync(python!, [SCRIPT, "download", source, target], { env: { PATH: process.env.PATH, ...env } });
}

/** The files that a query engine would read. */
export function filesIn(folder: string): string[] {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  return entries
    .flatMap((entry) => (entry.isFile() && entry.name[0] !== "." ? join(entry.parentPath, entry.name) : []))
    .sort();
}
