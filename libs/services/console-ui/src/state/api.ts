// The browser's client of the console's API. Routes are typed by their kind: `read` is a GET, `lookUp` a POST that changes
// nothing, `write` changes the cluster or the registry, and `run` goes to Connect. A change fires "changed", on which pages
// reload.
import type {
  Failure,
  Login,
  Lookups,
  Reads,
  Runs,
  ScriptEvent,
  ScriptRequest,
  SearchProgress,
  SearchRequest,
  Selection,
  Session,
  Writes,
} from "@moldau/console-api";

const SESSION = "moldau-session";

/** `session`: the session has changed or ended. `changed`: something was written, so the displayed data is stale. */
export const events = new EventTarget();

export class ApiError extends Error {
  /** `status` is 0 if there was no response. */
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** Includes the question mark, and omits empty values. */
export function queryText(query: object): string {
  const pairs = Object.entries(query as Query).flatMap(([name, value]) =>
    value === undefined || value === "" ? [] : [[name, String(value)]],
  );
  return pairs.length === 0 ? "" : `?${new URLSearchParams(pairs)}`;
}

async function send(path: string, { body, signal }: { body?: object; signal?: AbortSignal } = {}): Promise<Response> {
  const response = await fetch(`api/${path}`, {
    method: body === undefined ? "GET" : "POST",
    headers: { "content-type": "application/json", [SESSION]: localStorage.getItem(SESSION) ?? "" },
    body: body && JSON.stringify(body),
    signal,
  }).catch(() => {
    throw new ApiError(0, "the process that serves this console does not respond");
  });
  if (response.ok) return response;
  if (response.status === 401 && path !== "login" && path !== "session") events.dispatchEvent(new Event("session"));
  const failure = (await response.json().catch(() => undefined)) as Failure | undefined;
  throw new ApiError(response.status, failure?.message ?? `HTTP ${response.status} ${response.statusText}`);
}

export async function read<Name extends keyof Reads>(
  name: Name,
  params: Reads[Name]["request"],
  signal?: AbortSignal,
): Promise<Reads[Name]["response"]> {
  return (await send(name + queryText(params), { signal })).json();
}

export async function lookUp<Name extends keyof Lookups>(
  name: Name,
  body: Lookups[Name]["request"],
  signal?: AbortSignal,
): Promise<Lookups[Name]["response"]> {
  return (await send(name, { body, signal })).json();
}

export async function write<Name extends keyof Writes>(
  name: Name,
  body: Writes[Name]["request"],
): Promise<Writes[Name]["response"]> {
  const response = await send(name, { body });
  const result = (response.status === 204 ? undefined : await response.json()) as Writes[Name]["response"];
  events.dispatchEvent(new Event("changed"));
  return result;
}

/** The browser itself writes the file, so the page never holds its records. */
export async function download(selection: Selection): Promise<void> {
  const href = `api/download${queryText(await lookUp("download", selection))}`;
  Object.assign(document.createElement("a"), { href, download: `${selection.topic}.jsonl` }).click();
}

export async function run<Name extends keyof Runs>(
  name: Name,
  body: Runs[Name]["request"],
): Promise<Runs[Name]["response"]> {
  const response = await send(name, { body });
  if (response.status !== 204) return response.json();
  events.dispatchEvent(new Event("changed"));
  return undefined;
}

export async function readSession(): Promise<Session> {
  return (await send("session")).json();
}

export async function logIn(login: Login): Promise<void> {
  const { session } = (await (await send("login", { body: login })).json()) as { session: string };
  localStorage.setItem(SESSION, session);
  events.dispatchEvent(new Event("session"));
}

export async function logOut(): Promise<void> {
  await send("logout", { body: {} }).catch(() => undefined);
  localStorage.removeItem(SESSION);
  location.reload();
}

export async function* search(body: SearchRequest, signal: AbortSignal): AsyncGenerator<SearchProgress> {
  for await (const line of linesOf<SearchProgress | Failure>(await send("search", { body, signal }))) {
    if ("message" in line) throw new ApiError(500, line.message);
    yield line;
  }
}

export async function* runScript(body: ScriptRequest, signal: AbortSignal): AsyncGenerator<ScriptEvent> {
  yield* linesOf<ScriptEvent>(await send("sql", { body, signal }));
}

/** The lines of one response, as they arrive. */
async function* linesOf<Line>(response: Response): AsyncGenerator<Line> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let begun = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = chunk.value.split("\n");
    lines[0] = begun + lines[0];
    begun = lines.pop()!;
    for (const text of lines) yield JSON.parse(text) as Line;
  }
}
