import { type Output, plural, type TextTable } from "@moldau/admin-kit";

const REDRAW_MS = 100;
/** The header, the status line and the cursor's line. */
const RESERVED_LINES = 3;
/** While wrapping is off, each row takes one line, so that the next drawing knows where to start. */
const WRAP_OFF = "\x1b[?7l";
const WRAP_ON = "\x1b[?7h";

/** Shows the changes of a table in place: one line for each key, for as many recently changed keys as fit. */
export class LiveTable {
  /** The least recently changed comes first. `position` keeps a row in its place. */
  private readonly rows = new Map<string, { cells: readonly string[]; position: number }>();
  private changeCount = 0;
  private drawnLines = 0;
  private hasOverflowed = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly table: TextTable,
    private readonly output: Output,
  ) {
    this.draw();
  }

  /** `cells` is undefined for a deleted row. */
  update(key: string, cells: readonly string[] | undefined): void {
    const { rows } = this;
    const position = rows.get(key)?.position ?? this.changeCount;
    this.changeCount++;
    rows.delete(key);
    if (cells) rows.set(key, { cells, position });
    const height = (this.output.stream as { rows?: number } | undefined)?.rows || 24;
    for (const oldest of rows.keys()) {
      if (rows.size <= Math.max(1, height - RESERVED_LINES)) break;
      rows.delete(oldest);
      this.hasOverflowed = true;
    }
    this.timer ??= setTimeout(() => this.draw(), REDRAW_MS);
  }

  draw(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    const rows = [...this.rows.values()].sort((a, b) => a.position - b.position).map(({ cells }) => cells);
    const table = this.table.fit(rows);
    const status = `${plural(this.changeCount, "change")}${this.hasOverflowed ? "; only the latest keys are shown" : ""}`;
    const lines = [...[table.head, ...rows].map((row) => table.line(row)), status];
    const back = this.drawnLines > 0 ? `\x1b[${this.drawnLines}F\x1b[J` : "";
    this.drawnLines = lines.length;
    void this.output.write(Buffer.from(`${back}${WRAP_OFF}${lines.join("\n")}\n${WRAP_ON}`));
  }
}
