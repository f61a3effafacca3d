/** An exact decimal number, `unscaled` × 10^-`scale`, as Java's BigDecimal. */
export class Decimal {
  constructor(
    readonly unscaled: bigint,
    readonly scale: number,
  ) {}
}
