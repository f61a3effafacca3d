// The progress of many tables. A terminal shows one table that is redrawn; a log gets a summary from time to time.
import { plural, type Session, table } from "@moldau/admin-kit";
import { printable } from "../views";

export interface TableProgress {
  readonly name: string;
  readonly state: string;
  readonly rows?: number | undefined;
  readonly detail?: string | undefined;
  readonly isDone: boolean;
}

const SUMMARY_MS = 10_000;
const ROWS_MAX = 15;

export class Progress {
  private drawnLines = 0;
  private summary = { text: "", atMs: -Infinity };

  constructor(private readonly session: Session) {}

  async show(tables: readonly TableProgress[]): Promise<void> {
    const { terminal } = this.session;
    const counts = new Map<string, number>();
    for (const { state } of tables) counts.set(state, (counts.get(state) ?? 0) + 1);
    const summary = `${plural(tables.length, "table")}: ${[...counts].map(([state, count]) => `${count} ${state}`).join(", ")}`;
    if (terminal.notes.isTerminal && terminal.notes.stream) return this.draw(tables, summary);
    const busy = tables.find(({ isDone, rows, detail }) => !isDone && (rows || detail));
    const text = busy ? `${summary}; ${busy.name}: ${busy.detail ?? plural(busy.rows!, "row")}` : summary;
    if (text === this.summary.text || terminal.nowMs() - this.summary.atMs < SUMMARY_MS) return;
    this.summary = { text, atMs: terminal.nowMs() };
    await terminal.notes.write(`${printable(text)}\n`);
  }

  /** Call it before other output. */
  clear(): void {
    if (this.drawnLines > 0) this.session.terminal.notes.stream!.write(`\x1b[${this.drawnLines}A\x1b[J`);
    this.drawnLines = 0;
  }

  /** Only what fits on the screen, without a wrapped line, can be erased again. */
  private async draw(tables: readonly TableProgress[], summary: string): Promise<void> {
    const stream = this.session.terminal.notes.stream as NodeJS.WriteStream;
    const rank = ({ isDone, rows, detail }: TableProgress): number => (isDone ? 2 : rows || detail ? 0 : 1);
    const fitting = Math.max(1, Math.min(ROWS_MAX, (stream.rows || 24) - 3));
    const shown = tables.length <= fitting ? tables : tables.toSorted((a, b) => rank(a) - rank(b)).slice(0, fitting);
    const rows = shown.map(({ name, state, rows, detail }) => [
      printable(name),
      state,
      rows,
      detail && printable(detail),
    ]);
    const lines = [...(await table(["TABLE", "STATE", "ROWS", "DETAIL"], rows)).split("\n"), summary];
    this.clear();
    stream.write(lines.map((line) => `${line.slice(0, (stream.columns || 80) - 1)}\n`).join(""));
    this.drawnLines = lines.length;
  }
}
