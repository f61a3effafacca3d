import { join } from "node:path";
import { configFolderOf, type Terminal } from "@moldau/admin-kit";
import { createsConnector, splitScript, tokensOf } from "@moldau/sql";

export const HISTORY_MAX = 1000;

/** The statements of earlier sessions, newest first. Only their owner can read the file. */
export class History {
  private readonly path: string;
  private hasFailed = false;

  constructor(private readonly terminal: Terminal) {
    this.path = join(configFolderOf(terminal), "sql-history");
  }

  async load(): Promise<string[]> {
    const text = await this.terminal.readFile(this.path).catch(() => "");
    return text.split(/\r?\n/).filter(Boolean).reverse();
  }

  /** Reads the file again, so that sessions side by side keep each other's entries. */
  async add(entry: string): Promise<void> {
    const entries = [entry, ...(await this.load()).filter((each) => each !== entry)].slice(0, HISTORY_MAX);
    await this.terminal.saveFile(this.path, `${entries.reverse().join("\n")}\n`).catch(async (error: Error) => {
      if (!this.hasFailed) await this.terminal.notes.write(`warning: cannot save the history: ${error.message}\n`);
      this.hasFailed = true;
    });
  }
}

/** The input in one line, without comments. Undefined if a string contains a line break, which would be lost, or if the input creates a connector, whose properties may be secret. */
export function historyEntryOf(input: string): string | undefined {
  if (splitScript(input).some(({ text }) => createsConnector(text))) return undefined;
  let entry = "";
  let last = 0;
  for (const { start, end } of tokensOf(input)) {
    entry += (start > last && entry !== "" ? " " : "") + input.slice(start, end);
    last = end;
  }
  return entry === "" || entry.includes("\n") ? undefined : entry;
}
