export type Unit = "ms" | "seconds" | "minutes" | "hours" | "bytes";
export interface Measure {
    /** Of the plain number; null for a value that is neither a duration nor a size. */
    unit: Unit | null;
    /** The value that means "no limit", if there is one. */
    unlimited: string | null;
}
/** `7 d`, `1 GiB` or `no limit`. Undefined if no larger unit expresses the value exactly. */
export declare function printQuantity(value: string, { unit, unlimited }: Measure): string | undefined;
/** The plain number for `3d`, `1h 30min`, `1.5 GiB`, `no limit` or a plain number. Other kinds of values are kept. */
export declare function parseQuantity(typed: string, { unit, unlimited }: Measure): {
    value: string;
} | {
    problem: string;
};
