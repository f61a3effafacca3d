import { type Position, type Range, type RecordRow, type SearchRequest } from "@moldau/console-api";
import { type ApiError } from "./api";
export interface Search {
    /** paused: a step's rows were found. stopped: by the user, or by an error. */
    phase: "running" | "paused" | "stopped" | "done";
    rows: RecordRow[];
    found: number;
    passed: number;
    rest?: Range[];
    /** Where a tail continues. */
    ends?: Position[];
    offline: number[];
    error?: ApiError;
}
/** Restarts when the request or `round` changes. */
export declare function useSearch(request: Omit<SearchRequest, "limit" | "rest">, round: string): Search & {
    stop(): void;
    more(): void;
};
