// A view as a table of PostgreSQL: its name, its columns, and the identity of its log.
import type { ViewColumn } from "@moldau/extensions";
import type { DataType } from "@moldau/rows";
import type { Source } from "@moldau/sql";
import { publicColumns } from "../catalog/database";
import { swapCase } from "../dialect/names";
import { formatPostgresType, modifierOf, postgresTypeOf } from "../types/postgres-types";
import type { ViewCopyHost } from "./host";

/** The largest precision that a column of PostgreSQL can declare. */
const PRECISION_MAX = 1000;

export function findView(name: string, sources: ReadonlyMap<string, Source>): Source | undefined {
  return sources.get(name) ?? sources.get(swapCase(name));
}

export function viewColumnsOf(view: Source): ViewColumn[] {
  return publicColumns(view).map(({ name, type, role }) => ({ name, type: columnTypeOf(type), isKey: role === "key" }));
}

/** The type of a column in the copy. It is the type on the PostgreSQL port, unless that is not valid for a column or an index. */
function columnTypeOf(type: DataType): string {
  const { oid, name, element } = postgresTypeOf(type);
  const modifier = type.kind === "DECIMAL" && type.precision > PRECISION_MAX ? -1 : modifierOf(type);
  const [scalar, brackets] = element ? [element.name, "[]"] : [name, ""];
  // Values of json cannot be compared.
  if (scalar === "json") return `jsonb${brackets}`;
  // Without a length, `character` has one character.
  if (scalar === "bpchar" && modifier < 0) return `bpchar${brackets}`;
  return formatPostgresType(oid, modifier);
}

/** Identifies the log of a view by the ids of its cluster and its topic. An offset is meaningful only within one log. */
export class Logs {
  private clusterId: string | undefined;

  constructor(private readonly admin: ViewCopyHost["admin"]) {}

  /** Returns the identities, in the order of the views. A mirror's topics can have other offsets, so the cluster is a part of the identity. */
  async of(views: readonly Source[]): Promise<string[]> {
    this.clusterId ??= (await this.admin.describeCluster()).clusterId;
    const topics = await this.admin.describeTopics([...new Set(views.map(({ topic }) => topic))]);
    return views.map(({ topic }) => `${this.clusterId}/${topics.find(({ name }) => name === topic)!.topicId}`);
  }
}
