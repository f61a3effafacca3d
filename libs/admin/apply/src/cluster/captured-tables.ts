// Plans and applies CREATE TABLES FROM CAPTURE. A capture is a source connector that keeps one topic for each table of a
// database. The statement is one resource, which stands for a CREATE TABLE for each of those tables.
//
// Only a running capture shows its tables. The statement is therefore applied after a capture in the same files, and before the
// statements that use those tables. `complete` notes the tables that are known while the plan is made, and `script` waits for
// the remaining ones when it is executed.
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { isCapture } from "@moldau/extensions";
import { type Change, isDrift, keyOf, type Resource } from "../planner/resource";
import { about, ApplyError } from "../problems";

/** The tables of a capture that the SQL catalog does not have yet. */
export interface Undeclared {
  /** `problem` says why a table cannot be declared now. `isStale` means that the table's topic is not in sync with it yet. */
  readonly tables: readonly { name: string; statement: string; problem?: string; isStale: boolean }[];
  /** The reason, if the capture is not running. */
  readonly absence?: string;
}

interface Ports {
  readonly declared: ReadonlyMap<string, Resource>;
  readonly timeoutMs: number;
  undeclared(capture: string): Promise<Undeclared>;
}

const POLL_MS = 300;
/** A new capture registers the schemas of its empty tables shortly after it has started. */
const SCHEMA_POLLS = 10;

export const listOf = (names: readonly string[]): string => [...new Set(names)].sort().join(", ");

/** Makes the statements that may read a capture's table need the statement that declares it. */
export function afterCaptures(definitions: readonly Resource[]): Resource[] {
  const captures = definitions.flatMap(({ name, capture }) => (capture ? name : []));
  const names = new Set(definitions.map(({ name }) => name));
  return definitions.map((each) => {
    const { needs = [], fields } = each;
    const mayReadCapture = needs.some((name) => !names.has(name)) || /\bCHANGE_FORMAT\b/.test(fields.statement!);
    return mayReadCapture ? { ...each, needs: [...needs, ...captures] } : each;
  });
}

export class CapturedTables {
  /** What each capture showed when the plan was made, by resource name. `expected` are the tables that it is assumed to add. */
  private readonly planned = new Map<string, Undeclared & { readonly expected: readonly string[] }>();

  constructor(private readonly ports: Ports) {}

  /** Leaves out the tables that the files declare with a statement of their own. */
  own<T extends { name: string }>(tables: readonly T[]): T[] {
    return tables.filter(({ name }) => !this.ports.declared.has(keyOf({ type: "sql", name })));
  }

  /**
   * Adds the capture's tables to the resource. `members` are its tables in the catalog. `unknown` are the names that other
   * statements read, and that nothing defines.
   */
  async complete(resource: Resource, { members, unknown }: Record<"members" | "unknown", string[]>): Promise<Resource> {
    const found = await this.find(resource);
    const connector = [...this.ports.declared.values()].find(
      ({ type, name, fields }) =>
        type === "connector" &&
        isCapture(fields) &&
        [name, fields["topic.prefix"]].some((each) => each?.toUpperCase() === resource.capture),
    );
    // A change of the capture in the same run may add the unknown names as tables.
    const expected = connector ? unknown.filter((name) => !found.tables.some((each) => each.name === name)) : [];
    this.planned.set(resource.name, { ...found, expected });
    const ready = found.tables.flatMap(({ name, problem }) => (problem ? [] : name));
    const isKnown = members.length > 0 || (obstacleOf(found) === undefined && ready.length > 0);
    const tables = isKnown && { tables: listOf([...members, ...ready, ...expected]) };
    const awaits = connector && { type: connector.type, name: connector.name };
    return { ...resource, awaits, fields: { ...resource.fields, ...tables } };
  }

  /** Why each table that cannot be declared now is left out. */
  problemsOf({ name }: Resource): string[] {
    return problemsIn(this.planned.get(name)!);
  }

  /** Whether the resource is complete without any table. */
  async needsNothing(resource: Resource): Promise<boolean> {
    const found = await this.find(resource);
    return obstacleOf(found) === undefined && found.tables.every(({ problem }) => problem);
  }

  /** The statements of a change for a dry run. Undefined if they are known only later. @throws ApplyError */
  plannedScript(change: Change, plan: readonly Change[]): string | undefined {
    const found = this.planned.get(change.name)!;
    const { awaits, fields } = change.declared!;
    if (found.absence && !awaits) throw new ApplyError([about(change, found.absence)]);
    const isChanging = awaits && plan.some((each) => keyOf(each) === keyOf(awaits) && isDrift(each));
    const awaitsNewTables = isChanging && found.expected.length > 0;
    const awaitsFirstTables = !fields.tables && obstacleOf(found);
    return awaitsNewTables || awaitsFirstTables ? undefined : scriptOf(found.tables);
  }

  /**
   * Polls the capture until it shows all planned tables, and resolves with their CREATE TABLE statements. The timeout starts
   * again whenever the reason for waiting changes, because the capture is then making progress.
   */
  async script(resource: Resource, warn: (message: string) => void): Promise<string> {
    const planned = this.planned.get(resource.name)!;
    if (resource.fields.tables && planned.expected.length === 0) return scriptOf(planned.tables);
    const wanted = new Set([...planned.expected, ...planned.tables.flatMap((each) => (each.problem ? [] : each.name))]);
    let previousObstacle = "";
    let deadlineMs = 0;
    let polls = 0;
    for (; ; await delay(timerMs(POLL_MS))) {
      const found = await this.find(resource);
      const tables = found.tables.filter(({ name }) => !resource.fields.tables || wanted.has(name));
      const lacking = [...wanted].find((name) => !tables.some((each) => each.name === name && !each.problem));
      const obstacle = obstacleOf({ ...found, tables }) ?? (lacking && `The capture has no rows of ${lacking} yet.`);
      if (!obstacle && (problemsIn({ tables }).length === 0 || ++polls > SCHEMA_POLLS)) {
        problemsIn({ tables }).forEach(warn);
        return scriptOf(tables);
      }
      if (obstacle !== previousObstacle) {
        previousObstacle = obstacle ?? "";
        deadlineMs = performance.now() + this.ports.timeoutMs;
      }
      if (obstacle && performance.now() > deadlineMs) throw new Error(obstacle);
    }
  }

  private async find({ capture }: Resource): Promise<Undeclared> {
    const found = await this.ports.undeclared(capture!);
    return { ...found, tables: this.own(found.tables) };
  }
}

/** Returns why the capture must still be awaited. With JSON, the columns of a table are known only from its first row. */
function obstacleOf({ absence, tables }: Undeclared): string | undefined {
  const unread = tables.filter(({ problem, isStale }) => problem && isStale).map(({ name }) => name);
  return absence ?? (unread.length > 0 ? `The capture has not read ${listOf(unread)} yet.` : undefined);
}

function problemsIn({ tables }: Undeclared): string[] {
  return tables.flatMap(({ name, problem, isStale }) =>
    problem && !isStale ? `${name} is not declared: ${problem}` : [],
  );
}

function scriptOf(tables: Undeclared["tables"]): string {
  return tables.flatMap(({ statement, problem }) => (problem ? [] : statement)).join("\n");
}
