import type { ServerResponse } from "node:http";
import { CONSOLE_SCRIPT_LENGTH_MAX } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { stringEnum, Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { EventStream } from "./event-stream";
import { runScript } from "./run-script";

/** The limit for running scripts is well below the admin port's 64 connections. */
const SCRIPTS_MAX = 16;
const HEARTBEAT_MS = 5_000;

const scriptInput = Type.Object({
  script: Type.String({ maxLength: CONSOLE_SCRIPT_LENGTH_MAX }),
  offsetReset: stringEnum(["earliest", "latest"]),
});

interface ScriptCall {
  ctx: Pick<UserContext, "sql"> & { readonly whyCannotRun?: string | undefined };
  input: unknown;
  response: ServerResponse;
  /** Rejects with 401 when the user's session has ended. */
  confirmSession(this: void): Promise<unknown>;
}

/** The scripts that are running. A script stops when its connection closes or its session ends. */
export class Scripts {
  private readonly running = new Set<AbortController>();

  /** Responds with lines of `ScriptEvent`. */
  async stream({ ctx, input, response, confirmSession }: ScriptCall): Promise<void> {
    const request = validateInput(scriptInput, input);
    if (this.running.size >= SCRIPTS_MAX)
      throw new HttpError(429, `${SCRIPTS_MAX} scripts are running in this console; try again when one has ended`);
    if (response.destroyed) return;
    const ending = new AbortController();
    const { signal } = ending;
    this.running.add(ending);
    response.once("close", () => ending.abort());
    const events = new EventStream(response);
    const heartbeat = setInterval(() => {
      events.send({ type: "heartbeat" });
      confirmSession().catch((error: Partial<HttpError>) => {
        if (error.status === 401) ending.abort(new Error("the session has ended"));
      });
    }, HEARTBEAT_MS);
    const last = await runScript(request, { sql: ctx.sql, events, signal }, ctx.whyCannotRun);
    clearInterval(heartbeat);
    this.running.delete(ending);
    events.end(signal.aborted ? { type: "error", text: (signal.reason as Error).message } : last);
  }

  close(): void {
    for (const ending of this.running) ending.abort(new Error("the process that serves this console is stopping"));
  }
}
