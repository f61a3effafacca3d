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

/**
 * The session under which this tab was loaded, or has logged in. All tabs share the stored one, so reading it for each request
 * would let a tab act as a user whom it does not show.
 */
let sessionId = localStorage.getItem(SESSION) ?? "";

/** `session`: the session has changed, or may have ended. `changed`: something was written, so the displayed data is stale. */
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

/** Returns what a page shows for an exception. Any other than an `ApiError` is the page's own, and also goes to the browser's log. */
export function problemOf(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  reportError(error);
  return new ApiError(500, `this page has a defect (${String(error)}); reload it, and report the defect if it recurs`);
}

function connectionLost(): never {
  throw new ApiError(0, "the connection to the console was lost");
}

function parsed<Body>(text: string): Body {
  try {
    return JSON.parse(text) as Body;
  } catch {
    throw new ApiError(502, "the response is not JSON, so it may come from a proxy in front of the console");
  }
}

async function bodyOf<Body>(response: Response): Promise<Body> {
  return parsed(await response.text().catch(connectionLost));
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
    headers: { "content-type": "application/json", [SESSION]: sessionId },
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
  return bodyOf(await send(name + queryText(params), { signal }));
}

export async function lookUp<Name extends keyof Lookups>(
  name: Name,
  body: Lookups[Name]["request"],
  signal?: AbortSignal,
): Promise<Lookups[Name]["response"]> {
  return bodyOf(await send(name, { body, signal }));
}

export async function write<Name extends keyof Writes>(
  name: Name,
  body: Writes[Name]["request"],
): Promise<Writes[Name]["response"]> {
  const response = await send(name, { body });
  const result = (response.status === 204 ? undefined : await bodyOf(response)) as Writes[Name]["response"];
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
  if (response.status !== 204) return bodyOf(response);
  events.dispatchEvent(new Event("changed"));
  return undefined;
}

export async function readSession(): Promise<Session> {
  return bodyOf(await send("session"));
}

export async function logIn(login: Login): Promise<void> {
  sessionId = (await bodyOf<{ session: string }>(await send("login", { body: login }))).session;
  localStorage.setItem(SESSION, sessionId);
  events.dispatchEvent(new Event("session"));
}

export async function logOut(): Promise<void> {
  await send("logout", { body: {} }).catch(() => undefined);
  localStorage.removeItem(SESSION);
  location.reload();
}

/** Reloads this tab, and so drops all that it shows, if another one has logged in or out. */
export function followOtherTabs(): void {
  if ((localStorage.getItem(SESSION) ?? "") !== sessionId) location.reload();
}

export async function* search(body: SearchRequest, signal: AbortSignal): AsyncGenerator<SearchProgress> {
  for await (const line of linesOf<SearchProgress | Failure>(await send("search", { body, signal }))) {
    if ("message" in line) throw new ApiError(500, line.message);
    yield line;
  }
}

export async function* runScript(body: ScriptRequest, signal: AbortSignal): AsyncGenerator<ScriptEvent> {
  for await (const event of linesOf<ScriptEvent>(await send("sql", { body, signal }))) {
    yield event;
    if (event.type === "end" || event.type === "error") return;
  }
  connectionLost();
}

/** The lines of one response, as they arrive. */
async function* linesOf<Line>(response: Response): AsyncGenerator<Line> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let begun = "";
  const next = () => reader.read().catch(connectionLost);
  for (let chunk = await next(); !chunk.done; chunk = await next()) {
    const lines = chunk.value.split("\n");
    lines[0] = begun + lines[0];
    begun = lines.pop()!;
    for (const text of lines) yield parsed<Line>(text);
  }
  if (begun !== "") connectionLost();
}
