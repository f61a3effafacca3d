// Cuts, and what the cuts of several views say about their rows.

/** The end offsets of the source topics at one commit of their databases. It has no offset for a topic that is being repaired. */
export interface Cut {
  readonly number: number;
  readonly ends: ReadonlyMap<string, number>;
  /** When it was last known to be the newest commit. The lag of a view at this cut is counted from then. */
  newestAtMs: number;
}

/** The commit of the views that were current under the previous owner of the graph. */
export const INHERITED_CUT: Readonly<Cut> = { number: 0, ends: new Map(), newestAtMs: -Infinity };

export const STANDINGS = ["current", "behind", "partial"] as const;

/**
 * What a view's topic has: the newest commit that any view has, an earlier one, or a part of a change that takes several transactions.
 * It is stored in the transaction that changes it, so that the next owner knows it.
 */
export type Standing = (typeof STANDINGS)[number];

/** A view's topic, and its part of the next transaction. A stage without a cut is followed by further ones. */
export interface Publication {
  readonly cut: Cut | undefined;
  readonly standing: Standing | undefined;
  readonly stage: { readonly cut: Cut | undefined } | undefined;
}

/** The standings after the next transaction. A view that has neither a result nor a stage has none. */
export function standingsOf<T extends Publication>(all: readonly T[]): Map<T, Standing> {
  const views = all.filter(({ stage, standing }) => stage ?? standing);
  const newest = views.reduce((number, each) => Math.max(number, (each.stage ?? each).cut?.number ?? 0), 0);
  const standingOf = (view: T): Standing => {
    const { cut } = view.stage ?? view;
    if (cut !== undefined) return cut.number === newest ? "current" : "behind";
    return view.stage || view.standing === "partial" ? "partial" : "behind";
  };
  return new Map(views.map((view) => [view, standingOf(view)]));
}

interface Shown {
  readonly cut: Cut | undefined;
  /** The topics of the tables that the view reads, also through other views, by their database. */
  readonly topics: ReadonlyMap<string, readonly string[]>;
}

/** Whether the views show one commit of each database. A view at an earlier cut does if its tables have not changed since. */
export function showOneCommit(views: readonly Shown[]): boolean {
  if (views.some(({ cut }) => cut === undefined)) return false;
  const newestFirst = views.toSorted((a, b) => b.cut!.number - a.cut!.number);
  return views.every(({ cut, topics }) =>
    [...topics].every(([database, names]) => {
      const newest = newestFirst.find((each) => each.topics.has(database))!.cut!;
      return (
        cut === newest || names.every((name) => cut!.ends.has(name) && cut!.ends.get(name) === newest.ends.get(name))
      );
    }),
  );
}
