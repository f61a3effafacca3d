import type { SqlCatalog } from "@moldau/console-api";
import type { Token } from "./layout";
/** The tokens add up to the text. */
export declare function sqlTokens(text: string): Token[];
export interface Suggestion {
    text: string;
    /** Its kind, or the type of a column. */
    note: string;
}
/** The suggestions that replace the text from `start` to the caret. */
export declare function completionAt(text: string, caret: number, catalog?: SqlCatalog): {
    start: number;
    suggestions: Suggestion[];
};
/** As in `line 2, column 8`. */
export declare function placeOf(text: string, index: number): string;
