import { type Position, type RecordRow, type Selection } from "@moldau/console-api";
import { type ApiError } from "./api";
export interface Tail {
    /** Newest first. */
    rows: RecordRow[];
    found: number;
    skipped: number;
    /** The next request is still sent, unless the user is not authorized. */
    error?: ApiError;
}
/**
 * Polls for the records after `start` while `isRunning` and the page is visible. It sends one request at a time, so a
 * slow browser receives fewer records instead of a backlog. Another `start` begins another tail.
 */
export declare function useTail(selection: Selection, start: Position[] | undefined, isRunning: boolean): Tail;
