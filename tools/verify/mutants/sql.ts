// Faults in SQL, which `npm run verify -- sql-model --mutants` must find.
import type { Fault } from "./mutant";

type Row = readonly [name: string, file: string, find: string, replace: string];

const PULL = "sql-queries/src/pull/pull-query.ts";
const JOINS = "sql/src/planner/join-steps.ts";
const NUMERIC = "sql/src/functions/aggregate/numeric.ts";

const faults: readonly Row[] = [
  ["pull-distinct-repeats-rows", PULL, "query.distinct ? distinct(producer) : producer", "producer"],
  ["pull-offset-skips-one-more", PULL, "skipped++ < offset", "offset > 0 && skipped++ <= offset"],
  ["pull-nulls-sort-wrongly", "sql/src/transient/sorting.ts", '(nulls === "FIRST")', "descending"],
  ["pull-compares-null-as-false", "sql/src/expressions/predicates.ts", "? null : false", "? false : false"],
  ["pull-sample-misses-rare-field", "sql-engine/src/sample-topic.ts", "RECORDS_MAX = 2000", "RECORDS_MAX = 16"],
  ["aborted-rows-are-read", "sql-queries/src/transient-queries.ts", '"read_committed"', '"read_uncommitted"'],
  ["count-is-not-subtracted", NUMERIC, "total : total - 1", "total : total"],
  ["zero-sum-is-not-reported", "sql/src/functions/aggregate/sum.ts", "environment.warn?.(DEPARTURES.emptySum);", ""],
  [
    "push-drops-tombstones",
    "sql-queries/src/push/push-results.ts",
    "return this.run.emit(row, isTombstone);",
    "return void (isTombstone || this.run.emit(row));",
  ],
  ["join-window-is-one-sided", JOINS, "{ beforeMs, afterMs, graceMs }", "{ beforeMs: 0, afterMs, graceMs }"],
  ["join-writes-unmatched-early", JOINS, "grace === undefined", "true"],
];

const step = (name: string) => `sql/src/views/logged/${name}.ts`;
const graph = (name: string) => `sql/src/views/graph/${name}.ts`;
const operator = (name: string) => `sql/src/views/operators/${name}.ts`;

/** For `--views --mutants`. */
const viewFaults: readonly Row[] = [
  ["view-keeps-replaced-row", step("read"), "changesOf(oldValue, -1)", "changesOf(newValue ? null : oldValue, -1)"],
  ["view-ignores-truncation", step("read"), "row === null && isTruncation(source, key)", "false"],
  ["view-ignores-truncation-after-repartition", step("read"), "[...Array(partitionCount).keys()]", "0"],
  ["view-keeps-rows-of-former-query", step("result"), "inherited.length > 0;", "false;"],
  ["view-joins-nulls", operator("join"), "!key.includes(null)", "true"],
  ["view-join-ignores-copies", operator("join"), "emit(pair, weight * count)", "emit(pair, weight)"],
  ["view-forgets-partners", operator("join"), "other.rows.setPartners(stored, partners);", ""],
  ["view-keeps-empty-group", operator("aggregate"), "count > 0 || isTotal", "true"],
  ["view-has-no-empty-total", operator("aggregate"), "wakes: isTotal ?", "wakes: false ?"],
  ["view-drops-distinct-value-early", operator("aggregate"), "before + weight === 0", "weight < 0"],
  ["view-misorders-negative-numbers", "sql/src/views/state/order-key.ts", "${reversed(magnitude)}", "${magnitude}"],
  ["view-numbers-one-copy", operator("top"), "copy < entry.count", "copy < 1"],
  ["view-needs-removal-first", step("result"), "? [after] :", "? [after.slice(-1)] :"],
  ["view-keeps-old-window-values", operator("window"), "isSameRow(old[i]!, current[j]!)", "true"],
  ["view-keeps-removed-extreme", operator("aggregate"), "place <= 0", "place < 0"],
  ["view-shares-both-sides-of-self-join", graph("shared-sides"), "isReadTwice ? undefined", "false ? undefined"],
  ["view-replays-shared-side", graph("running-view"), "shared[index] !== notReplayed", "true"],
  ["view-joins-row-before-its-replay", graph("running-view"), "reader().scan?.hasPassed(row) ?? true", "true"],
  ["view-fills-no-column", graph("shared-table"), "if (!before) return;", "return;"],
  ["view-keeps-row-in-index", "sql/src/views/state/memory-rows.ts", "if (before) this.remove(before);", ""],
  [
    "view-ignores-null-in-subquery",
    "sql/src/views/logical/subqueries.ts",
    "if (isCondition) return",
    "if (true) return",
  ],
  ["view-loses-null-of-domain", "sql/src/views/logical/correlation.ts", "return isByDomain ?", "return false ?"],
  ["view-filters-before-left-join", "sql/src/views/logical/joins.ts", "node.isLeft ? []", "false ? []"],
  ["view-trusts-key-of-join", "sql/src/views/logical/nodes.ts", "coversKey(sideOf(1), right)", "true"],
];

const faultOf = ([name, file, find, replace]: Row): Fault => ({ name, file: `libs/sql/${file}`, find, replace });

export const sqlMutants: readonly Fault[] = faults.map(faultOf);
export const viewMutants: readonly Fault[] = viewFaults.map(faultOf);
