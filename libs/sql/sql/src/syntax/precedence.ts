/** How tightly operators bind. The parser and the formatter share this table. */
export const Precedence = {
  or: 1,
  and: 2,
  not: 3,
  predicate: 4,
  concatenation: 5,
  sum: 6,
  product: 7,
  power: 8,
  sign: 9,
  timeZone: 10,
  primary: 11,
} as const;
