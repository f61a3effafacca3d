/** The first occurrence after a time; Infinity if there is none. Unit: ms since the epoch. */
export type NextOccurrence = (afterMs: number) => number;
