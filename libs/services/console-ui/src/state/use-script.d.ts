import { type ResultColumn, type ResultKind, type ResultRow, type ScriptEvent, type ScriptRequest, type TextRange } from "@moldau/console-api";
export interface ResultTable {
    type: "table";
    kind: ResultKind;
    columns: ResultColumn[];
    /** Least recently changed first. `order` is the position of the row's first version. */
    rows: (ResultRow & {
        order: number;
    })[];
    count: number;
}
export type ResultPart = ResultTable | Extract<ScriptEvent, {
    type: "message" | "warning" | "text";
}>;
export interface StatementResult {
    at: TextRange;
    parts: ResultPart[];
}
export interface ScriptState {
    phase: "idle" | "running" | "stopped" | "done" | "failed";
    /** The editor's text when the script started. All ranges refer to it. */
    text: string;
    results: StatementResult[];
    statementCount: number;
    error?: {
        text: string;
        at?: TextRange | undefined;
    };
    tookMs?: number;
}
/** Runs a part of the editor's text. Starting another script, or leaving the page, stops the running one. */
export declare function useScript(): {
    state: ScriptState;
    start: (text: string, part: TextRange, offsetReset: ScriptRequest["offsetReset"]) => Promise<void>;
    stop: () => void;
};
