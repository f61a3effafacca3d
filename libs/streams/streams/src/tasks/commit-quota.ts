/**
 * Limits the records that a task takes between two commits. A commit waits for the asynchronous steps of all of them, and calls for one
 * key run one after another. Without a limit, a slow step could make the same transaction time out again and again.
 */
export class CommitQuota {
  private limit = Infinity;
  private taken = 0;
  private wasSlow = false;

  get remaining(): number {
    return Math.max(0, this.limit - this.taken);
  }

  take(count: number): void {
    this.taken += count;
  }

  /** Notes that the commit has waited long for this task. */
  markSlow(): void {
    this.wasSlow = true;
  }

  /**
   * Starts a new period after a commit or rollback. The limit shrinks after a slow commit, and doubles if it was reached
   * without one.
   */
  renew(): void {
    if (this.wasSlow) this.limit = Math.max(1, Math.floor(this.taken / 4));
    else if (this.remaining === 0) this.limit *= 2;
    this.taken = 0;
    this.wasSlow = false;
  }
}
