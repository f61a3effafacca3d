import { abbreviate } from "@moldau/sql";
import { PostgresError } from "../errors";

/** The limit for the statements and parameters that all sessions of a server keep. */
const KEPT_BYTES_MAX = 64 * 1024 * 1024;
const OBJECT_BYTES = 256;

interface Options<T> {
  readonly noun: "prepared statement" | "cursor";
  readonly countMax: number;
  /** Shared by all sessions. */
  readonly kept: { bytes: number };
  readonly onRemoved?: (object: T) => void;
}

/** The prepared statements or the portals of a session. An unnamed object replaces the previous unnamed one. */
export class NamedObjects<T extends { readonly bytes: number }> {
  private readonly objects = new Map<string, T>();

  constructor(private readonly options: Options<T>) {}

  /** @throws PostgresError */
  get(name: string): T {
    const { noun } = this.options;
    const object = this.objects.get(name);
    if (object) return object;
    const condition = noun === "cursor" ? "invalid_cursor_name" : "invalid_sql_statement_name";
    throw new PostgresError(condition, `The ${noun} "${abbreviate(name)}" does not exist.`);
  }

  /** @throws PostgresError */
  add(name: string, object: T): void {
    const { noun, countMax, kept } = this.options;
    if (name === "") this.remove(name);
    if (this.objects.has(name)) {
      const condition = noun === "cursor" ? "duplicate_cursor" : "duplicate_prepared_statement";
      throw new PostgresError(condition, `The ${noun} "${abbreviate(name)}" already exists.`);
    }
    if (this.objects.size >= countMax && name !== "")
      throw new PostgresError("program_limit_exceeded", `A session can have ${countMax} ${noun}s. Close some.`);
    if (kept.bytes + bytesOf(name, object) > KEPT_BYTES_MAX) {
      const problem = `The prepared statements and cursors of all sessions exceed ${KEPT_BYTES_MAX} bytes. Close some.`;
      throw new PostgresError("insufficient_resources", problem);
    }
    kept.bytes += bytesOf(name, object);
    this.objects.set(name, object);
  }

  remove(name: string): void {
    const object = this.objects.get(name);
    if (!object) return;
    this.objects.delete(name);
    this.options.kept.bytes -= bytesOf(name, object);
    this.options.onRemoved?.(object);
  }

  removeAll(matches: (object: T) => boolean = () => true): void {
    for (const [name, object] of this.objects) if (matches(object)) this.remove(name);
  }
}

function bytesOf(name: string, { bytes }: { readonly bytes: number }): number {
  return OBJECT_BYTES + name.length + bytes;
}
