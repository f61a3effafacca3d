import { type Query } from "./api";
export interface Route {
    path: string[];
    query: Partial<Record<string, string>>;
}
export declare function href(path: readonly (string | number)[], query?: Query): string;
export declare function useRoute(): Route;
/** The current page with other parameters. */
export declare function hrefWith(changes: Query): string;
/** Adds no entry to the browser's history. */
export declare function setQuery(changes: Query): void;
