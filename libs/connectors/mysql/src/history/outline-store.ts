/**
 * Stores the outline of each table (its column names, ENUM and SET members, and primary key) in the task's state. After a
 * crash, the state can be ahead of the stored offset. Each table therefore has a list of entries with a version, which counts
 * DDL statements. The offset has a *mark*, `EPOCH:VERSION`, and a new task ignores all later versions. A dropped database is
 * stored as an entry with an empty table name.
 */
import { randomBytes } from "node:crypto";
import type { SourceState } from "@moldau/connect";
import type { TableId } from "@moldau/connectors-change-capture";
import type { Outline } from "./outline";

/** `unknown` means that the table may exist, but that its outline cannot be derived. `absent` means that no such table is known. */
export type Entry = Outline | "unknown" | "absent";
type Versions = (readonly [version: number, entry: Entry])[];

const nameOf = ({ namespace, name }: TableId): string => `outline:${JSON.stringify([namespace, name])}`;

export class OutlineStore {
  /** Versions are comparable within an epoch. An offset without a version starts a new one. */
  readonly epoch: string;
  private version: number;
  private readonly startVersion: number;
  /** The entries that this task has written, and those among them that have versions to discard. */
  private readonly written = new Set<string>();
  private readonly unpruned = new Set<string>();

  /** `mark` is from the offset at which reading starts. */
  constructor(
    private readonly state: SourceState,
    mark: string | undefined,
  ) {
    const [epoch = randomBytes(4).toString("hex"), version = 0] = mark?.split(":") ?? [];
    this.epoch = epoch;
    this.version = this.startVersion = Number(version);
  }

  get mark(): string {
    return `${this.epoch}:${this.version}`;
  }

  /** Call it before the changes of each statement. */
  nextVersion(): void {
    this.version++;
  }

  get(table: TableId): Entry {
    const [version, entry] = this.read(nameOf(table)).at(-1) ?? [0, "absent"];
    const [droppedVersion] = this.read(nameOf({ ...table, name: "" })).at(-1) ?? [0];
    return version < droppedVersion ? "absent" : entry;
  }

  set(table: TableId, entry: Entry): void {
    const name = nameOf(table);
    this.write(name, [...this.read(name).filter(([version]) => version < this.version), [this.version, entry]]);
    this.unpruned.add(name);
  }

  dropDatabase(namespace: string): void {
    this.set({ namespace, name: "" }, "unknown");
  }

  /** Discards the versions that no restart will need, now that an offset with this mark is stored. */
  prune(mark: string): void {
    const [epoch, stored] = mark.split(":");
    if (epoch !== this.epoch) return;
    for (const name of this.unpruned) {
      const versions = this.read(name);
      const current = versions.findLastIndex(([version]) => version <= Number(stored));
      if (current >= 0) this.write(name, versions.slice(versions[current]![1] === "absent" ? current + 1 : current));
      if (current === versions.length - 1) this.unpruned.delete(name);
    }
  }

  private read(name: string): Versions {
    const { epoch, versions } = JSON.parse(this.state.get(name) ?? "{}") as { epoch?: string; versions: Versions };
    if (epoch !== this.epoch) return [];
    return this.written.has(name) ? versions : versions.filter(([version]) => version <= this.startVersion);
  }

  private write(name: string, versions: Versions): void {
    this.state.set(name, versions.length > 0 ? JSON.stringify({ epoch: this.epoch, versions }) : null);
    if (versions.length > 0) this.written.add(name);
    else this.written.delete(name);
  }
}
