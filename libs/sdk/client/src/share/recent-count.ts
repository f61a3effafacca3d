/** Counts the events of about the last `periodMs`, in two consecutive periods. */
export class RecentCount {
  private period = 0;
  private current = 0;
  private previous = 0;

  constructor(private readonly periodMs: number) {}

  /** An event that is older than the previous period is ignored. */
  add(atMs: number): void {
    const period = this.advance(atMs);
    if (period === this.period) this.current++;
    else if (period === this.period - 1) this.previous++;
  }

  at(nowMs: number): number {
    this.advance(nowMs);
    return Math.max(this.current, this.previous);
  }

  private advance(atMs: number): number {
    const period = Math.floor(atMs / this.periodMs);
    if (period > this.period) {
      this.previous = period === this.period + 1 ? this.current : 0;
      this.current = 0;
      this.period = period;
    }
    return period;
  }
}
