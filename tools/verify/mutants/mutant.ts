import type { Invariant } from "@moldau/history";
import type {
  BalancerInvariant,
  BucketInvariant,
  CacheInvariant,
  DamageInvariant,
  MirrorInvariant,
  QueueInvariant,
  RecoveryInvariant,
} from "@moldau/simulation";

/** The simulation that looks for a mutant: raft's own, that of the whole cluster, or the model test of Streams. */
export type Arena = "raft" | "cluster" | "streams";

export interface Edit {
  /** Must occur exactly once in the file. */
  find: string;
  replace: string;
}

/** A fault for one source file: a small change that could be made by mistake. */
export interface Mutant extends Edit {
  /** In kebab-case, unique. */
  name: string;
  arena: Arena;
  /** The fault profile that finds it soonest; absent: all faults. */
  profile?: string;
  /** Relative to the repository. */
  file: string;
  /** Further edits in the same file, if a single one is not enough. */
  also?: readonly Edit[];
  /** The violated invariants; which one is reported first depends on the seed. Producers report sequence gaps themselves. */
  breaks: readonly (
    | Invariant
    | BalancerInvariant
    | BucketInvariant
    | CacheInvariant
    | DamageInvariant
    | MirrorInvariant
    | RecoveryInvariant
    | QueueInvariant
    | "too-few-replicas"
    | "sequence-refused"
    | "position-out-of-range"
    | "read-then-truncated"
    | "wrong-result"
    | "stuck"
    | "stopped"
  )[];
  /** A direct scenario that finds it, if random runs are unlikely to. */
  direct?: string;
  /** The reason for the original code: what would go wrong with the fault. */
  why: string;
}

/** What is needed to plant a mutant, whichever test looks for it. */
export type Fault = Pick<Mutant, "name" | "file" | "find" | "replace" | "also">;

/** Returns the source with the fault. @throws Error if an edit does not match exactly once */
export function plant(mutant: Fault, source: string): string {
  let text = source;
  for (const { find, replace } of [mutant, ...(mutant.also ?? [])]) {
    const count = text.split(find).length - 1;
    if (count !== 1) {
      throw new Error(
        `mutant ${mutant.name}: "find" matches ${count} times in ${mutant.file}, instead of once; update it: ${find}`,
      );
    }
    text = text.replace(find, () => replace);
  }
  return text;
}
