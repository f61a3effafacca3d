// Runs statements one after another, and holds what a session consists of: its variables and properties.
import { dirname, resolve } from "node:path";
import { printable, type Session } from "@moldau/admin-kit";
import { parseStatement, splitScript, SqlError, type Statement, substituteVariables } from "@moldau/sql";
import { entityText } from "./output/entities";
import { printRows } from "./output/print-rows";
import type { Entity, Request, SqlClient } from "./sql-client";

const SCRIPT_DEPTH_MAX = 10;

/** An error, with the file whose statement has caused it. */
export class ScriptError extends Error {}

interface Script {
  readonly text: string;
  readonly path?: string | undefined;
  readonly depth?: number;
}

export class Interpreter {
  /** The variables, by their names in upper case. */
  readonly variables = new Map<string, string>();
  readonly properties = new Map<string, string>();
  private readonly warnings = new Set<string>();
  /** Makes any server wait until it has applied this session's last command. */
  private commandSequenceNumber: number | undefined;

  constructor(
    private readonly client: SqlClient,
    private readonly session: Session,
  ) {}

  /** Stops at the first error. Rejects with the signal's reason if it is aborted. */
  async run({ text: script, path, depth = 0 }: Script, signal: AbortSignal): Promise<void> {
    for (const { text, firstLine } of splitScript(script)) {
      // Scripts that are piped to ksqlDB's prompt end with this word.
      if (/^\s*(?:exit|quit)\s*;?\s*$/i.test(text)) return;
      try {
        signal.throwIfAborted();
        const sql = substituteVariables(text, this.variables, firstLine);
        const statement = parseStatement(sql, firstLine);
        if (statement.kind !== "runScript") {
          // The blank lines make the server report positions as they are in the script.
          await this.runStatement(statement, "\n".repeat(firstLine - 1) + sql.replace(/;?$/, ";"), signal);
          continue;
        }
        if (depth >= SCRIPT_DEPTH_MAX) throw new SqlError(`Scripts are nested more than ${depth} deep.`, statement.at);
        const nested = path === undefined ? statement.path : resolve(dirname(path), statement.path);
        await this.run({ text: await this.session.terminal.readFile(nested), path: nested, depth: depth + 1 }, signal);
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof ScriptError) throw error;
        const { message } = error as Error;
        const line = /^line \d/.test(message) ? "" : `line ${firstLine}: `;
        const place = path === undefined ? "" : `${path}: ${line}`;
        throw new ScriptError(place + message.split("\n").map(printable).join("\n"), { cause: error });
      }
    }
  }

  private async runStatement(statement: Statement, ksql: string, signal: AbortSignal): Promise<void> {
    const { client, session, variables, properties, commandSequenceNumber } = this;
    // The variables have been substituted here.
    const request: Request = { ksql, streamsProperties: Object.fromEntries(properties), commandSequenceNumber };
    switch (statement.kind) {
      case "define":
        return void variables.set(statement.name.text.toUpperCase(), statement.value);
      case "undefine":
        return void variables.delete(statement.name.text.toUpperCase());
      case "unset":
        return void properties.delete(statement.name.text);
      case "set":
        // The server checks the property.
        await this.print(await client.execute(request, signal));
        return void properties.set(statement.name.text, statement.value);
      case "query": {
        const response = await client.query(request, signal);
        if (response.warning !== undefined) await this.warn(response.warning);
        return printRows(response, statement, session);
      }
      case "print":
        for await (const lines of (await client.query(request, signal)).batches) {
          const format = session.settings().output === "json" ? (line: string) => JSON.stringify({ line }) : printable;
          await session.terminal.output.write(lines.map((line) => `${format(line)}\n`).join(""));
        }
        return;
      default:
        if (statement.kind !== "show" || statement.listing !== "VARIABLES") {
          return this.print(await client.execute(request, signal));
        }
        return this.print([
          { "@type": "variables", variables: [...variables].map(([name, value]) => ({ name, value })) },
        ]);
    }
  }

  private async print(entities: readonly Entity[]): Promise<void> {
    const { terminal } = this.session;
    for (const entity of entities) {
      this.commandSequenceNumber = (entity.commandSequenceNumber as number | undefined) ?? this.commandSequenceNumber;
      for (const { message } of (entity.warnings ?? []) as { message: string }[]) await this.warn(message);
      const isJson = this.session.settings().output === "json";
      await terminal.output.write(`${isJson ? JSON.stringify(entity) : entityText(entity)}\n`);
    }
  }

  /** The server repeats a warning about a property for each statement. */
  private async warn(message: string): Promise<void> {
    if (!this.warnings.has(message)) await this.session.terminal.notes.write(`warning: ${printable(message)}\n`);
    if (message.startsWith("The property ")) this.warnings.add(message);
  }
}
