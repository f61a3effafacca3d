// PostgreSQL's COPY FROM STDIN, in its text format.
import type { Connection, Submittable } from "pg";
import type { Cell } from "./database";

/** The parts of the driver's connection that its type declarations omit. */
interface CopyWire {
  sendCopyFromChunk(chunk: Buffer): void;
  endCopyFrom(): void;
}

const SPECIAL = /[\\\t\n\r]/;
const ESCAPES: Readonly<Record<string, string>> = { "\\": "\\\\", "\t": "\\t", "\n": "\\n", "\r": "\\r" };

export function copyCell(cell: Cell): string {
  if (cell === null) return "\\N";
  if (typeof cell !== "string") return `\\\\x${Buffer.from(cell).toString("hex")}`;
  return SPECIAL.test(cell) ? cell.replace(/[\\\t\n\r]/g, (character) => ESCAPES[character]!) : cell;
}

/** A COPY statement with its data. Pass it to `client.query`, and the driver calls its methods. */
export class CopyIn implements Submittable {
  constructor(
    private readonly sql: string,
    private readonly chunks: readonly Buffer[],
    private readonly outcome: { resolve(): void; reject(error: Error): void },
  ) {}

  submit(wire: Connection): void {
    wire.query(this.sql);
  }

  handleCopyInResponse(wire: CopyWire): void {
    for (const chunk of this.chunks) wire.sendCopyFromChunk(chunk);
    wire.endCopyFrom();
  }

  handleCommandComplete(): void {
    // The statements end with ReadyForQuery.
  }

  handleReadyForQuery(): void {
    this.outcome.resolve();
  }

  handleError(error: Error): void {
    this.outcome.reject(error);
  }
}
