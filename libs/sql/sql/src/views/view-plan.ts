// Plans CREATE VIEW: a query in standard SQL whose result is kept up to date by applying the changes of its sources.

import { containsType, Types } from "@moldau/rows";
import { idOf } from "../analysis/inputs";
import { claimColumnName, type Column, type Source } from "../catalog";
import type { PlanContext } from "../planner/context";
import type { QueryTopology } from "../planner/persistent-plan";
import { parseExpression, quoteName, SqlError, type StatementOf } from "../syntax";
import { asKeyType } from "../values/time-text";
import { ViewSteps } from "./logged/changes";
import { changesOf } from "./logged/changes-of";
import { writeResult } from "./logged/result";
import { Binder } from "./logical/bind";
import { lineOf } from "./logical/format";
import { usesInheritedOrder } from "./logical/inherited-order";
import { aliased } from "./logical/names";
import { type Computed, type NodeOf, nodesOf, uniqueKeysOf } from "./logical/nodes";
import { pruned } from "./logical/prune";

export interface ViewPlan {
  /** The columns, in the order of SELECT. If they have no key, a hidden one follows. */
  readonly columns: readonly Column[];
  /** Whether the result depends on the order of a subquery, or on a function that returns a set. */
  readonly usesOrderOrSets: boolean;
  /** What a `ViewGraph` runs. Its columns are those of the sink, unless the last one of the sink is generated. */
  readonly root: NodeOf<"project">;
  readonly context: PlanContext;
  /** Whether the query uses this column of a source. */
  uses(source: Source, column: string): boolean;
  /** The view on logged stores. It has one task for each partition of its sink. @throws SqlError */
  into(sink: Source): QueryTopology;
}

/** `context` has the standard dialect. @throws SqlError */
export function planView(
  { name, columns: names, query }: StatementOf<"createView">,
  sources: readonly Source[],
  given: PlanContext,
): ViewPlan {
  const context = { ...given, environment: { ...given.environment, isView: true } };
  const twice = sources.find(({ topic }, index) => sources.findIndex((each) => each.topic === topic) < index);
  if (twice)
    throw new SqlError(
      `A view cannot read topic ${twice.topic} under two names. Use ${quoteName(twice.name)} for both.`,
      query.at,
    );
  if (
    query.orderBy.length > 0 &&
    query.limit === undefined &&
    !query.offset &&
    !query.terms.some((term) => term.kind === "select" && term.distinctOn.length > 0)
  )
    context.environment.warn?.(
      "A view has no order, so its final ORDER BY has no effect. Sort in the query that reads the view.",
    );
  const binder = new Binder(sources, context);
  const { node, scope } = binder.query(query);
  const selected = aliased(scope, name, names);
  const taken = new Set<string>();
  for (const each of selected) claimColumnName({ text: each.name, at: each.column.reference.at }, taken);
  const outputs: Computed[] = selected.map(({ column }) => ({ ...column, expression: column.reference }));

  const uniqueKeys = uniqueKeysOf({ kind: "project", from: node, columns: outputs }).map((ids) =>
    outputs.filter(({ id }) => ids.includes(id)),
  );
  // A record needs a key and a value, and a DOUBLE cannot be a key, because 0 and -0 are equal but have different bytes.
  const key = uniqueKeys.find(
    (parts) =>
      parts.length < outputs.length && !parts.some(({ type }) => containsType(type, ({ kind }) => kind === "DOUBLE")),
  );
  const columns = outputs.map((output, index): Column => {
    const isKey = key?.includes(output);
    return {
      name: selected[index]!.name,
      type: isKey ? asKeyType(output.type) : output.type,
      role: isKey ? "key" : "value",
      spelling: selected[index]!.spelling,
    };
  });
  if (!key?.length) {
    let hidden = "ROWKEY";
    while (taken.has(hidden)) hidden += "_";
    columns.push({ name: hidden, type: Types.STRING, role: "key", isHidden: true });
    const reference = { kind: "column", source: "", name: hidden, at: query.at } as const;
    // The only row keeps its key when it changes.
    if (key) outputs.push({ id: idOf(reference), type: Types.STRING, reference, expression: parseExpression("''") });
  }
  const from = pruned(node, new Set(outputs.map(({ id }) => id)));
  const root = { kind: "project", from, columns: outputs } as const;
  return {
    columns,
    root,
    context,
    uses: ({ name }, column) =>
      nodesOf(root).some(
        (each) =>
          each.kind === "read" &&
          each.source.name === name &&
          each.columns.some(({ reference }) => reference.name === column),
      ),
    usesOrderOrSets: usesInheritedOrder(from) || nodesOf(from).some(({ kind }) => kind === "expand"),
    into(sink) {
      const steps = new ViewSteps(context, sink);
      // A view without sources runs only in a graph, so its topology only checks the operators.
      const anySource = sources[0] ?? { ...sink, topic: `${sink.topic}-no-source` };
      const materialization = writeResult(steps, changesOf(steps, root, anySource), outputs, sink);
      return { topology: steps.builder.build(), materialization, logical: lineOf(from) };
    },
  };
}
