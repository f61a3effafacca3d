/** How tightly operators bind. The parser and the formatter share this table. */
export const Precedence = {
  or: 1,
  and: 2,
  not: 3,
  predicate: 4,
  concatenation: 5,
  sum: 6,
  product: 7,
  sign: 8,
  timeZone: 9,
  primary: 10,
} as const;
