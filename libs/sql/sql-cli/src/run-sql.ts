import { buffer } from "node:stream/consumers";
import type { Session } from "@moldau/admin-kit";
import { decodeFile } from "@moldau/base";
import { Interpreter, ScriptError } from "./interpreter";
import { runPrompt } from "./prompt/prompt";
import { SqlClient } from "./sql-client";

export interface SqlOptions {
  readonly server?: string | undefined;
  readonly execute?: string | undefined;
  readonly file?: string | undefined;
  readonly variables: readonly (readonly [name: string, value: string])[];
  readonly fromBeginning?: boolean | undefined;
}

export const INTERRUPTED = 130;

/** `moldau sql`: a prompt on a terminal, and otherwise a script from the options or from standard input. */
export async function runSql(session: Session, options: SqlOptions): Promise<void> {
  const { terminal } = session;
  const client = await SqlClient.of(session, options.server);
  const interpreter = new Interpreter(client, session);
  for (const [name, value] of options.variables) interpreter.variables.set(name.toUpperCase(), value);
  if (options.fromBeginning) interpreter.properties.set("auto.offset.reset", "earliest");
  try {
    const isPrompt = (options.execute ?? options.file) === undefined && terminal.input.isTerminal;
    await (isPrompt ? runPrompt(interpreter, client, session) : runScript(interpreter, session, options));
  } finally {
    client.close();
  }
}

async function runScript(interpreter: Interpreter, session: Session, { execute, file }: SqlOptions): Promise<void> {
  const { terminal } = session;
  const path = file === "-" ? undefined : file;
  const text = execute ?? (path ? await terminal.readFile(path) : decodeFile(await buffer(terminal.input.chunks())));
  const interrupted = terminal.interrupted();
  try {
    await interpreter.run({ text, path }, AbortSignal.any([interrupted, terminal.output.gone]));
  } catch (error) {
    if (interrupted.aborted) session.exitCode = INTERRUPTED;
    else if (error instanceof ScriptError) {
      // Printed here, because the caret needs several lines.
      await terminal.notes.write(`moldau: ${error.message}\n`);
      session.exitCode = 1;
    } else if (!terminal.output.gone.aborted) throw error;
  }
}
