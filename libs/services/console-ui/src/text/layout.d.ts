/** Shows control characters and bidirectional overrides as escapes, because they could disguise a text. */
export declare function visible(text: string): string;
export type Token = [text: string, kind?: "name" | "string" | "literal" | "comment"];
/**
 * Indents JSON without parsing it, so that numbers keep all their digits and a text that was cut can still be shown.
 */
export declare function jsonTokens(json: string): Token[];
export declare function spacedHex(hex: string): string;
/** The layout of `hexdump -C`. */
export declare function hexDump(hex: string): string;
