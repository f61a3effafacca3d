// Decides between running instances that declare one schedule differently: the declaration of the instance that started last applies.
// While instances disagree, each publishes a claim in every round. An instance whose declaration is not stored replaces the stored one
// after some rounds without a claim that precedes its own. Instances that agree write nothing. No clock and no I/O.
//
// Transitions: no contest → contest (another declaration is stored or claimed) → no contest (neither, for `REPLY_ROUNDS` rounds).

/** The interval at which a process reads the schedules of a topic, and publishes its claims. */
export const ROUND_MS = 5_000;
/** A rival needs up to one round to read a claim, and its reply is read up to one round later. The third is for delays. */
const SILENT_ROUNDS = 3;
const REPLY_ROUNDS = 2 * SILENT_ROUNDS;

/** States that a running instance has this declaration. */
export interface Claim {
  readonly name: string;
  readonly digest: string;
  readonly declaredMs: number;
}

export interface Contest {
  /** The rounds in which the instance still publishes its claim for the sake of a rival. */
  readonly replyRounds: number;
  /** The consecutive rounds in which it has published its claim, and has seen no sign of an instance that precedes it. */
  readonly silentRounds: number;
  /** The last time at which such an instance is known to have run, on the monotonic clock. */
  readonly lastSignMs: number;
}

/** Whose declaration is stored: this instance's, or a different one. */
type Standing = "own" | "other";

const NEW_CONTEST: Contest = { replyRounds: 0, silentRounds: 0, lastSignMs: -Infinity };

/**
 * Returns the state of the contest after a claim was read. Any other declaration calls for replies. One whose instance
 * started later takes precedence, and restarts the count of silent rounds. The digest breaks ties.
 */
export function afterClaim(
  contest: Contest | undefined,
  { own, claim, monotonicMs }: { own: Claim; claim: Claim; monotonicMs: number },
): Contest | undefined {
  if (claim.digest === own.digest) return contest;
  const replying = { ...(contest ?? NEW_CONTEST), replyRounds: REPLY_ROUNDS };
  const precedes = claim.declaredMs === own.declaredMs ? claim.digest > own.digest : claim.declaredMs > own.declaredMs;
  return precedes ? { ...replying, silentRounds: 0, lastSignMs: monotonicMs - ROUND_MS } : replying;
}

/**
 * Returns the state of the contest after a round. The instance publishes its claim in this round unless the result is
 * undefined.
 */
export function afterRound(contest: Contest | undefined, standing: Standing): Contest | undefined {
  if (standing === "own" && !contest?.replyRounds) return undefined;
  const { replyRounds, silentRounds, lastSignMs } = contest ?? NEW_CONTEST;
  return {
    replyRounds: Math.max(0, replyRounds - 1),
    silentRounds: standing === "other" ? silentRounds + 1 : 0,
    lastSignMs,
  };
}

/** Silence means nothing if the instance could not read or write meanwhile, because its rivals had no claim to reply to. */
export function afterInterruption(contest: Contest | undefined): Contest | undefined {
  return contest && { ...contest, silentRounds: 0 };
}

/** Whether no instance with precedence has replied for long enough, so that this instance may store its declaration. */
export function isWon(contest: Contest | undefined): boolean {
  return contest !== undefined && contest.silentRounds > SILENT_ROUNDS;
}
