import type { Login, Lookups, Reads, Runs, ScriptEvent, ScriptRequest, SearchProgress, SearchRequest, Selection, Session, Writes } from "@moldau/console-api";
/** `session`: the session has changed or ended. `changed`: something was written, so the displayed data is stale. */
export declare const events: EventTarget;
export declare class ApiError extends Error {
    readonly status: number;
    /** `status` is 0 if there was no response. */
    constructor(status: number, message: string);
}
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;
/** Includes the question mark, and omits empty values. */
export declare function queryText(query: object): string;
export declare function read<Name extends keyof Reads>(name: Name, params: Reads[Name]["request"], signal?: AbortSignal): Promise<Reads[Name]["response"]>;
export declare function lookUp<Name extends keyof Lookups>(name: Name, body: Lookups[Name]["request"], signal?: AbortSignal): Promise<Lookups[Name]["response"]>;
export declare function write<Name extends keyof Writes>(name: Name, body: Writes[Name]["request"]): Promise<Writes[Name]["response"]>;
/** The browser itself writes the file, so the page never holds its records. */
export declare function download(selection: Selection): Promise<void>;
export declare function run<Name extends keyof Runs>(name: Name, body: Runs[Name]["request"]): Promise<Runs[Name]["response"]>;
export declare function readSession(): Promise<Session>;
export declare function logIn(login: Login): Promise<void>;
export declare function logOut(): Promise<void>;
export declare function search(body: SearchRequest, signal: AbortSignal): AsyncGenerator<SearchProgress>;
export declare function runScript(body: ScriptRequest, signal: AbortSignal): AsyncGenerator<ScriptEvent>;
