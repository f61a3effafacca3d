import type { MatchedTopics } from "@moldau/groups";
import { within } from "@moldau/host";
import type { MatchChange, Matcher } from "./matcher";

export interface TopicExpressionsOptions {
  /** Names of all current topics. */
  topics(): Iterable<string>;
  /** An expression matches other topics than before, or one that `matching` did not know yet was resolved. */
  onChange(): void;
}

interface Resolved {
  /** Undefined until the matcher has responded. */
  names: Set<string> | undefined;
  refused: string | undefined;
  /** Sorted `names`, computed on demand. */
  sorted: readonly string[] | undefined;
  /** `matching` was called before the result was known. */
  wasRequested: boolean;
  readonly done: Promise<void>;
}

/** Limit of resolved expressions. The least recently used one is removed first. */
const EXPRESSIONS_KEPT = 10_000;
/** Limit of topic names in all expressions together, about 50 bytes each. */
const NAMES_KEPT = 2_000_000;
/** Limit of expressions that wait for the matcher. Others are only started after one is done. */
const WAITING_MAX = 100;
/**
 * How long a heartbeat waits for its expression. After that it gets its response, and a later heartbeat brings the topics or the
 * rejection.
 */
const RESOLVE_TIMEOUT_MS = 1_000;

/**
 * The topics that match the regular expressions of consumer groups. An expression is matched against all topics once, and then only against
 * new ones. This happens in the matcher's thread, so a result may not be known at first.
 */
export class TopicExpressions {
  private readonly resolved = new Map<string, Resolved>();
  private namesKept = 0;
  /** Whether the matcher has the topics and receives their changes. */
  private knowsTopics = false;

  constructor(
    private readonly matcher: Matcher,
    private readonly options: TopicExpressionsOptions,
  ) {
    matcher.listen({
      onChange: (change) => this.change(change),
      onLost: () => {
        this.resolved.clear();
        this.namesKept = 0;
        this.knowsTopics = false;
        options.onChange();
      },
    });
  }

  /** The topics that the expression matches. Undefined if not known yet; `onChange` is called later. */
  matching(expression: string): MatchedTopics | undefined {
    const resolved = this.follow(expression);
    if (resolved?.refused !== undefined) return { refused: resolved.refused };
    if (resolved?.names === undefined) {
      if (resolved !== undefined) resolved.wasRequested = true;
      return undefined;
    }
    return { topics: (resolved.sorted ??= [...resolved.names].sort()) };
  }

  /** Resolves when the expression is resolved, after a timeout, or at once if too many others wait. */
  async known(expression: string): Promise<void> {
    const resolved = this.follow(expression);
    if (resolved === undefined || resolved.names !== undefined || resolved.refused !== undefined) return;
    await within(RESOLVE_TIMEOUT_MS, resolved.done, undefined);
  }

  /** Call when topics are created or deleted. */
  topicsChanged(change: { readonly added: readonly string[]; readonly removed: readonly string[] }): void {
    if (this.knowsTopics) this.matcher.send({ do: "topics", ...change });
  }

  /**
   * Returns the entry of an expression, and marks it as recently used. A new expression is sent to the matcher, which then
   * also reports its later changes. Returns undefined if too many are waiting.
   */
  private follow(expression: string): Resolved | undefined {
    const known = this.resolved.get(expression);
    if (known !== undefined) {
      this.resolved.delete(expression);
      this.resolved.set(expression, known);
      return known;
    }
    if (this.matcher.waitingCount >= WAITING_MAX) return undefined;
    if (!this.knowsTopics) this.matcher.send({ do: "topics", added: [...this.options.topics()], removed: [] });
    this.knowsTopics = true;
    const answer = this.matcher.ask({ do: "follow", source: expression });
    const resolved: Resolved = {
      names: undefined,
      refused: undefined,
      sorted: undefined,
      wasRequested: false,
      done: answer.then((matched) => {
        if (matched === undefined || this.resolved.get(expression) !== resolved) return;
        if ("refused" in matched) resolved.refused = matched.refused;
        else {
          resolved.names = new Set(matched.names);
          this.namesKept += matched.names.length;
        }
        this.evict();
        if (resolved.wasRequested) this.options.onChange();
      }),
    };
    this.resolved.set(expression, resolved);
    return resolved;
  }

  private change({ source, added, removed }: MatchChange): void {
    const resolved = this.resolved.get(source);
    if (resolved?.names === undefined) return;
    const before = resolved.names.size;
    for (const name of removed) resolved.names.delete(name);
    for (const name of added) resolved.names.add(name);
    this.namesKept += resolved.names.size - before;
    resolved.sorted = undefined;
    this.evict();
    this.options.onChange();
  }

  private evict(): void {
    for (const [expression, { names }] of this.resolved) {
      if (this.resolved.size <= EXPRESSIONS_KEPT && this.namesKept <= NAMES_KEPT) return;
      // A single expression may exceed the limit.
      if (this.resolved.size === 1) return;
      this.resolved.delete(expression);
      this.namesKept -= names?.size ?? 0;
      this.matcher.send({ do: "forget", source: expression });
    }
  }
}
