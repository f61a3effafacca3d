const SESSION = "moldau-session";
/** `session`: the session has changed or ended. `changed`: something was written, so the displayed data is stale. */
export const events = new EventTarget();
export class ApiError extends Error {
    status;
    /** `status` is 0 if there was no response. */
    constructor(status, message) {
        super(message);
        this.status = status;
    }
}
/** Includes the question mark, and omits empty values. */
export function queryText(query) {
    const pairs = Object.entries(query).flatMap(([name, value]) => value === undefined || value === "" ? [] : [[name, String(value)]]);
    return pairs.length === 0 ? "" : `?${new URLSearchParams(pairs)}`;
}
async function send(path, { body, signal } = {}) {
    const response = await fetch(`api/${path}`, {
        method: body === undefined ? "GET" : "POST",
        headers: { "content-type": "application/json", [SESSION]: localStorage.getItem(SESSION) ?? "" },
        body: body && JSON.stringify(body),
        signal,
    }).catch(() => {
        throw new ApiError(0, "the process that serves this console does not respond");
    });
    if (response.ok)
        return response;
    if (response.status === 401 && path !== "login" && path !== "session")
        events.dispatchEvent(new Event("session"));
    const failure = (await response.json().catch(() => undefined));
    throw new ApiError(response.status, failure?.message ?? `HTTP ${response.status} ${response.statusText}`);
}
export async function read(name, params, signal) {
    return (await send(name + queryText(params), { signal })).json();
}
export async function lookUp(name, body, signal) {
    return (await send(name, { body, signal })).json();
}
export async function write(name, body) {
    const response = await send(name, { body });
    const result = (response.status === 204 ? undefined : await response.json());
    events.dispatchEvent(new Event("changed"));
    return result;
}
/** The browser itself writes the file, so the page never holds its records. */
export async function download(selection) {
    const href = `api/download${queryText(await lookUp("download", selection))}`;
    Object.assign(document.createElement("a"), { href, download: `${selection.topic}.jsonl` }).click();
}
export async function run(name, body) {
    const response = await send(name, { body });
    if (response.status !== 204)
        return response.json();
    events.dispatchEvent(new Event("changed"));
    return undefined;
}
export async function readSession() {
    return (await send("session")).json();
}
export async function logIn(login) {
    const { session } = (await (await send("login", { body: login })).json());
    localStorage.setItem(SESSION, session);
    events.dispatchEvent(new Event("session"));
}
export async function logOut() {
    await send("logout", { body: {} }).catch(() => undefined);
    localStorage.removeItem(SESSION);
    location.reload();
}
export async function* search(body, signal) {
    for await (const line of linesOf(await send("search", { body, signal }))) {
        if ("message" in line)
            throw new ApiError(500, line.message);
        yield line;
    }
}
export async function* runScript(body, signal) {
    yield* linesOf(await send("sql", { body, signal }));
}
/** The lines of one response, as they arrive. */
async function* linesOf(response) {
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let begun = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
        const lines = chunk.value.split("\n");
        lines[0] = begun + lines[0];
        begun = lines.pop();
        for (const text of lines)
            yield JSON.parse(text);
    }
}
//# sourceMappingURL=api.js.map