import { createInterface, type Interface } from "node:readline";
import type { Session } from "@moldau/admin-kit";
import { timerMs } from "@moldau/base";
import { isComplete } from "@moldau/sql";
import { type Interpreter, ScriptError } from "../interpreter";
import type { SqlClient } from "../sql-client";
import { complete, loadNames, type Names } from "./completion";
import { History, HISTORY_MAX, historyEntryOf } from "./history";

const HELP = `A statement ends with a semicolon, and may span lines.
  SHOW TOPICS;  SHOW STREAMS;  SHOW TABLES;  SHOW VIEWS;  SHOW QUERIES;  DESCRIBE name;
  SELECT * FROM orders LIMIT 10;          reads to the current end
  SELECT * FROM orders EMIT CHANGES;      continues until Ctrl-C
  SET 'auto.offset.reset' = 'earliest';   starts later queries at the beginning
  DEFINE name = 'value';                  replaces \${name} in later statements
  RUN SCRIPT 'file.sql';                  runs the statements of a file
Tab completes, the arrow keys recall statements, Ctrl-C ends a query, and exit or Ctrl-D leaves.
`;

/** The interactive prompt. It collects lines until they form complete statements, and runs these. Resolves when the user leaves. */
export async function runPrompt(interpreter: Interpreter, client: SqlClient, session: Session): Promise<void> {
  const { output, notes } = session.terminal;
  // This cheap statement checks the connection and the credentials before the prompt appears.
  await client.execute({ ksql: "SHOW VARIABLES;" }, AbortSignal.timeout(timerMs(session.settings().timeoutMs)));
  await notes.write(`Connected to ${client.url}. Type help for an overview.\n`);
  const history = new History(session.terminal);
  const entries = await history.load();
  let input = "";
  let names: Promise<Names> | undefined;
  let running: AbortController | undefined;
  const lines = createInterface({
    input: process.stdin,
    output: output.isTerminal ? process.stdout : process.stderr,
    history: [...entries],
    historySize: HISTORY_MAX,
    completer: (line: string, done: (error: null, result: [string[], string]) => void) =>
      void (names ??= loadNames(client)).then((known) => done(null, complete(input + line, known))),
  });
  let isOpen = true;
  const prompt = (): void => {
    lines.setPrompt(input === "" ? "sql> " : "  -> ");
    if (isOpen) lines.prompt();
  };
  // Readline would recall single lines. Its list is therefore overwritten with `entries`, which are whole statements.
  let recalled: string[] = [];
  lines.on("history", (list) => {
    recalled = list;
    list.splice(0, list.length, ...entries);
  });
  lines.on("close", () => {
    isOpen = false;
    running?.abort();
  });
  lines.on("SIGINT", () => {
    if (running) return running.abort();
    input = "";
    discardLine(lines);
    prompt();
  });
  prompt();
  for await (const line of lines) {
    const word = input === "" ? /^\s*(help|exit|quit)\s*;?\s*$/i.exec(line)?.[1]?.toLowerCase() : undefined;
    if (word === "help") await notes.write(HELP);
    else if (word !== undefined) break;
    else if (isComplete((input += `${line}\n`))) {
      const [text, entry] = [input, historyEntryOf(input)];
      [input, names, running] = ["", undefined, new AbortController()];
      if (entry !== undefined && entry !== entries[0]) {
        for (const list of [entries, recalled]) list.unshift(entry);
        await history.add(entry);
      }
      await interpreter.run({ text }, running.signal).catch((error: unknown) => {
        if (!(error instanceof ScriptError) && !running?.signal.aborted) throw error;
        return notes.write(error instanceof ScriptError ? `${error.message}\n` : "Canceled.\n");
      });
      running = undefined;
    }
    prompt();
  }
  lines.close();
}

function discardLine(lines: Interface): void {
  lines.write(null, { ctrl: true, name: "e" });
  lines.write(null, { ctrl: true, name: "u" });
}
