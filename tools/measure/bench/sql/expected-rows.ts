import { nameOf, type Query, type ResultRow } from "./queries";

/** The rows of the model that an engine has not written yet. */
export class ExpectedRows {
  private readonly counts = new Map<string, number>();
  private readonly names: string[];

  constructor(
    private readonly subject: string,
    columns: Query["columns"],
    rows: readonly ResultRow[],
  ) {
    this.names = columns.slice(1).map(nameOf);
    for (const row of rows) {
      const text = row.join();
      this.counts.set(text, (this.counts.get(text) ?? 0) + 1);
    }
  }

  /** One of the missing rows, or undefined if the output is complete. */
  get missing(): string | undefined {
    return this.counts.keys().next().value;
  }

  /** @throws if the model does not have the record's row, or has it less often */
  take({ key, value }: { key: Uint8Array | null; value: Uint8Array | null }): void {
    const fields = JSON.parse(value === null ? "{}" : Buffer.from(value).toString()) as Record<string, unknown>;
    // In Moldau's keys, the window follows the id.
    const id = Number(Buffer.from(key!).readBigInt64BE());
    const values = this.names.map((name) => {
      const field = fields[name] ?? fields[name.toUpperCase()];
      // Flink's window bounds are timestamps, and Moldau's are numbers.
      return name === "since" && typeof field === "string" ? Date.parse(`${field}Z`) : field;
    });
    const text = [id, ...values].join();
    const count = this.counts.get(text);
    if (count === undefined) throw new Error(`${this.subject} wrote a wrong or duplicate row: ${text}`);
    if (count === 1) this.counts.delete(text);
    else this.counts.set(text, count - 1);
  }
}
