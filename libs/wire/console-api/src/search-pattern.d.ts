/**
 * The pattern for a searched text. It ignores case, and any white space around JSON's punctuation, so that
 * `"city": "Linz"` finds compact and indented JSON alike.
 */
export declare function searchPattern(text: string): RegExp;
