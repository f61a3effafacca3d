// The keys of a table whose latest record cannot be read, wholly or in some columns. A later record of a key supersedes its defect.
import { type Row, Types } from "@moldau/rows";
import type { InputRecord } from "@moldau/topology";
import type { Environment } from "../../functions";
import type { KeyedRows, StateArea, Types as KeyTypes } from "../state/state";
import type { GraphOptions, TableEvent, ViewFault } from "./contract";
import type { Holdings } from "./graph-state";

/** These stand among the names of invalid columns, none of which is empty or has a NUL. */
const WHOLE_RECORD = "";
const OTHER_KEY = "\0";
const NAMES = Types.array(Types.STRING);

export class RowDefects {
  /** The number of keys, by the name of their invalid column. */
  private readonly counts = new Map<string, number>();
  /** A row is a key and its names. A key that cannot be read is stored as its bytes. */
  private stored: { area: StateArea; byKey: KeyedRows }[] | undefined;

  constructor(
    private readonly key: KeyTypes,
    private readonly holdings: Holdings,
    private readonly options: Pick<GraphOptions, "keyErrorOf"> & { readonly environment: Environment },
  ) {}

  faultsOf(table: string, columns: ReadonlySet<string>): ViewFault[] {
    return [...this.counts.keys()].flatMap((name): ViewFault | ViewFault[] => {
      if (name === OTHER_KEY) return { kind: "changed_key", table };
      if (name === WHOLE_RECORD) return { kind: "invalid_row", table };
      return columns.has(name) ? { kind: "invalid_row", table, column: name } : [];
    });
  }

  note(event: Exclude<TableEvent, { kind: "truncate" }>): void {
    if (event.kind === "put") this.set(0, event.row, event.invalidColumns);
    else if (event.kind === "delete") this.set(0, event.key, undefined);
    else if (event.key) this.set(0, event.key, [WHOLE_RECORD]);
    else this.noteUnreadableKey(event.record!, event.error);
  }

  /** A record has been read again for further columns, which are those that `isKnown` rejects. */
  fill(row: Row, invalid: readonly string[] | undefined, isKnown: (name: string) => boolean): void {
    if (!invalid && this.counts.size === 0) return;
    const earlier = (this.stored?.[0]!.byKey.get(row)?.at(-1) ?? []) as readonly string[];
    const names = [...earlier.filter(isKnown), ...(invalid ?? []).filter((name) => !isKnown(name))];
    this.set(0, row, names.length > 0 ? names : undefined);
  }

  *clear(): Iterable<void> {
    const { stored = [] } = this;
    this.stored = undefined;
    this.counts.clear();
    for (const { area } of stored) yield* this.holdings.drop(area);
  }

  private noteUnreadableKey(record: InputRecord, error: Error | undefined): void {
    const { keyErrorOf, environment } = this.options;
    const cause = error && keyErrorOf?.(error, record);
    const isHarmless = record.value === null || cause === "replaced";
    const bytes = record.key ? environment.toText(record.key, "hex") : "";
    this.set(1, [bytes], isHarmless ? undefined : [cause === "changed" ? OTHER_KEY : WHOLE_RECORD]);
  }

  private set(index: 0 | 1, row: Row, names: readonly string[] | undefined): void {
    if (!names && this.counts.size === 0) return;
    this.stored ??= [this.key, [Types.STRING]].map((key) => {
      const area = this.holdings.open();
      return { area, byKey: area.rows([...key, NAMES], key.length) };
    });
    const { byKey } = this.stored[index]!;
    const key = index === 0 ? row.slice(0, this.key.length) : row;
    const before = names ? byKey.put([...key, names]) : byKey.delete(key);
    for (const name of (before?.at(-1) ?? []) as readonly string[]) this.count(name, -1);
    for (const name of names ?? []) this.count(name, 1);
  }

  private count(name: string, change: number): void {
    const count = (this.counts.get(name) ?? 0) + change;
    if (count === 0) this.counts.delete(name);
    else this.counts.set(name, count);
  }
}
