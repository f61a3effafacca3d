import type { ServerResponse } from "node:http";
import { BoundedMap } from "@moldau/base";
import { PROLONG_EVENT, RESULT_ROWS_MAX, type ResultRow, type ScriptEvent } from "@moldau/console-api";

const FLUSH_MS = 200;

/**
 * Writes the events of a script as lines. Rows are sent five times a second, and only as many as the page keeps, so a
 * fast topic or a slow browser needs no further memory.
 */
export class EventStream {
  /** The rows, by id, least recently changed first. */
  private readonly rows = new BoundedMap<string, ResultRow>(RESULT_ROWS_MAX);
  private count = 0;
  private readonly flushing = setInterval(() => this.response.writableNeedDrain || this.flush(), FLUSH_MS);

  constructor(private readonly response: ServerResponse) {
    // The second header keeps nginx from collecting the lines.
    response.writeHead(200, { "content-type": "application/x-ndjson", "x-accel-buffering": "no" });
  }

  addRow(row: ResultRow): void {
    this.rows.set(row.id, row);
    this.count++;
  }

  send(event: ScriptEvent): void {
    this.flush();
    this.write(event);
  }

  /** Resolves when the browser has caught up, or has gone. */
  async drained(): Promise<void> {
    const { response } = this;
    if (!response.writableNeedDrain) return;
    await new Promise<void>((resolve) => {
      const settle = (): void => {
        response.off("drain", settle).off("close", settle);
        resolve();
      };
      response.on("drain", settle).on("close", settle);
    });
  }

  end(event: ScriptEvent): void {
    clearInterval(this.flushing);
    this.send(event);
    this.response.end();
  }

  private flush(): void {
    if (this.count === 0) return;
    this.write({ type: "rows", rows: [...this.rows.values()], count: this.count });
    this.rows.clear();
    this.count = 0;
  }

  /** Only a completed write prolongs the response, so the admin port still closes a stalled connection. */
  private write(event: ScriptEvent): void {
    const { response } = this;
    response.write(`${JSON.stringify(event)}\n`, (error) => error ?? response.emit(PROLONG_EVENT));
  }
}
