import type { Reads, Session } from "@moldau/console-api";
import { type ApiError } from "./api";
export declare const AllowsWrites: import("preact").Context<boolean>;
export declare const RunRights: import("preact").Context<Pick<Session, "mayQuery" | "whyCannotRun">>;
export interface Loaded<T> {
    /** Kept while the next response is pending, and while the cluster is unavailable. */
    data?: T;
    error?: ApiError;
    /** There is no response for the current parameters yet. */
    isBusy: boolean;
}
/** Loads immediately, after each change, and every few seconds while the page is visible. */
export declare function useRead<Name extends keyof Reads>(name: Name, params: Reads[Name]["request"], { refreshes }?: {
    refreshes?: boolean | undefined;
}): Loaded<Reads[Name]["response"]>;
export declare function useEvent<E extends Event>(target: EventTarget, type: string, listener: (event: E) => void): void;
/** State that lasts until the browser's tab is closed, or the session ends. */
export declare function useStored<T>(key: string, initial: T): [T, (value: T) => void];
/** A text once the typing has paused. */
export declare function useSettled(text: string): string;
