import { availableParallelism } from "node:os";
import { CliError } from "@moldau/admin-kit";
import type { Connection, DuckDb, Instance } from "./find-duckdb";

/** Each thread has buffers of its own for reading JSON and for sorting. */
const THREAD_MB = 192;
const TICK_MS = 100;

export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

export function quoteText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** An in-memory DuckDB that spills to a directory. Its methods reject with `CliError`, or with the signal's reason. */
export class Database {
  private constructor(
    private readonly instance: Instance,
    private readonly connection: Connection,
    private readonly signal: AbortSignal,
  ) {}

  static async open(
    { DuckDBInstance }: DuckDb,
    { memoryMb, spillDirectory, signal }: { memoryMb: number; spillDirectory: string; signal: AbortSignal },
  ): Promise<Database> {
    const instance = await DuckDBInstance.create(":memory:", {
      memory_limit: `${memoryMb}MiB`,
      threads: String(Math.max(1, Math.min(availableParallelism(), Math.floor(memoryMb / THREAD_MB)))),
      temp_directory: spillDirectory,
      autoinstall_known_extensions: "false",
    });
    const connection = await instance.connect();
    await connection.runAndReadAll(
      "SET TimeZone = 'UTC'; SET enable_progress_bar = true; SET enable_progress_bar_print = false",
    );
    return new Database(instance, connection, signal);
  }

  rows(sql: string, onProgress?: (percent: number) => void): Promise<unknown[][]> {
    return this.watch(async () => (await this.connection.runAndReadAll(sql)).getRowsJson(), onProgress);
  }

  /** Resolves the names and types of a statement without running it. */
  check(sql: string): Promise<void> {
    return this.watch(async () => (await this.connection.prepare(sql)).destroySync());
  }

  close(): void {
    this.connection.closeSync();
    this.instance.closeSync();
  }

  private async watch<T>(work: () => Promise<T>, onProgress?: (percent: number) => void): Promise<T> {
    const { connection, signal } = this;
    signal.throwIfAborted();
    // DuckDB forgets an interrupt that arrives before the statement has started, so it is repeated.
    const tick = () =>
      signal.aborted ? connection.interrupt() : onProgress?.(Math.max(0, connection.progress.percentage));
    const timer = setInterval(tick, TICK_MS);
    try {
      return await work();
    } catch (error) {
      signal.throwIfAborted();
      throw new CliError(explain((error as Error).message));
    } finally {
      clearInterval(timer);
    }
  }
}

/** DuckDB ends a message with the statement and a marker under it, or with advice about its own settings. */
function explain(message: string): string {
  const reason = message.replace(/^Failed to [\w ]+: /, "").split(/\n+LINE \d+:/)[0]!;
  return reason.startsWith("Out of Memory")
    ? `${reason.split("\n")[0]}; raise --memory, or narrow the time range`
    : reason;
}
