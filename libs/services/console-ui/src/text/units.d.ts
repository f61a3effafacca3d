export declare const UNKNOWN = "\u2013";
export declare const count: (value: number | null | undefined) => string;
export declare const perSecond: (value: number | null | undefined) => string;
export declare const percent: (value: number | null | undefined) => string;
export declare const bytes: (value: number | null | undefined) => string;
export declare const byteRate: (value: number | null | undefined) => string;
export declare const seconds: (value: number | null | undefined) => string;
export declare const millis: (value: number | null | undefined) => string;
export declare function plural(number: number, noun: string): string;
/** `2026-11-21 09:30:00.000` in the browser's zone. A producer may give a record any timestamp. */
export declare function time(ms: number): string;
export declare function clock(ms: number): string;
