// A statement without a column list, or with `*`, defines other columns when its schema or its source has changed.
// This dry run compares each existing stream or table with the one that its statement would create now.
import type { Caller } from "@moldau/services-kit";
import { applyCommand, type Catalog, materializerOf, parseStatement, type Source, type Statement } from "@moldau/sql";
import { prepare, subjectOf } from "@moldau/sql-engine";
import { sessionOf, type SqlNode } from "../sql-node";
import { queryPropertiesOf } from "../statements/query-properties";
import { type CheckRequest, withoutWrites } from "./check-statements";
import { columnsText, compareColumns } from "./columns";
import { isDefinedBy, reasonOf } from "./definitions";

interface Preview {
  /** The topic of a table without windows that a query writes. It must be compacted. */
  tableTopic?: string | undefined;
  /** Set if CREATE OR REPLACE with the unchanged statement would add fields. */
  columns?: string;
  /** A difference that CREATE OR REPLACE cannot remove. */
  difference?: string;
}

type DryRun = (statement: Statement, catalog: Catalog) => Promise<Catalog>;

/** The statements must be in dependency order. An invalid one has an empty preview, and `checkStatements` has its error. */
export async function previewDefinitions(request: CheckRequest, node: SqlNode, caller: Caller): Promise<Preview[]> {
  await node.store.refresh();
  const ports = withoutWrites(node.clients.of(caller).ports, request);
  const subjects = new Set(request.schemas.map(({ subject }) => subject));
  const previews: Preview[] = [];
  let { catalog } = node.store.state;
  for (const { ksql, streamsProperties = {} } of request.statements) {
    const dryRun: DryRun = async (statement, before) => {
      const session = {
        ...sessionOf(node, caller, queryPropertiesOf(streamsProperties).accepted),
        catalog: before,
        ports,
      };
      const command = await prepare(statement, session, {
        authorize: ({ reads, writes }) => node.authorizer.require(caller, "describe", [...reads, ...writes]),
      });
      return applyCommand(before, command).catalog;
    };
    let preview: Preview = {};
    try {
      const statement = parseStatement(ksql);
      const existing = "orReplace" in statement ? catalog.sources.get(statement.name.text) : undefined;
      if (existing) await node.authorizer.require(caller, "describe", [existing.topic]);
      if (!existing) catalog = await dryRun(statement, catalog);
      else if (!isDefinedBy(existing, statement)) catalog = await dryRun(replacing(statement), catalog);
      else if (followsDeclarations(existing, catalog, subjects))
        ({ catalog, ...preview } = await previewUnchanged(existing, statement, catalog, dryRun));
      const sink =
        "orReplace" in statement && "query" in statement ? catalog.sources.get(statement.name.text) : undefined;
      if (sink?.kind === "TABLE" && !sink.window) preview.tableTopic = sink.topic;
    } catch (error) {
      // This throws unless the statement is at fault.
      reasonOf(error);
    }
    previews.push(preview);
  }
  return previews;
}

/**
 * Whether the columns of a source depend only on the declared files. Those from sampled records, or from a producer's schema,
 * do not.
 */
function followsDeclarations({ name, topic }: Source, catalog: Catalog, subjects: ReadonlySet<string>): boolean {
  const query = materializerOf(catalog, name);
  const inferred = query?.kind === "CREATE" ? query.sources.filter(({ isInferred }) => isInferred) : [{ topic }];
  return inferred.every((each) => subjects.has(subjectOf(each.topic, "value")));
}

/** Finds the columns that an unchanged statement would create now, and whether CREATE OR REPLACE would give them to the source. */
async function previewUnchanged(
  actual: Source,
  statement: Statement,
  catalog: Catalog,
  dryRun: DryRun,
): Promise<Preview & { catalog: Catalog }> {
  const { name } = actual;
  const sources = new Map([...catalog.sources].filter(([each]) => each !== name));
  const queries = new Map([...catalog.queries].filter(([, { sink }]) => sink.name !== name));
  const wanted = (await dryRun(statement, { ...catalog, sources, queries })).sources.get(name)!;
  const { missing, retyped } = compareColumns({ actual, wanted });
  if (missing.length === 0)
    return retyped.length === 0 ? { catalog } : { catalog, difference: `another type for ${retyped.join(", ")}.` };
  try {
    const after = await dryRun(replacing(statement), catalog);
    const columns = columnsText(after.sources.get(name)!);
    return columns === columnsText(actual)
      ? { catalog, difference: `${missing.join(", ")}.` }
      : { catalog: after, columns };
  } catch (error) {
    return { catalog, difference: `${missing.join(", ")}. ${reasonOf(error)}` };
  }
}

function replacing(statement: Statement): Statement {
  return "orReplace" in statement ? { ...statement, orReplace: true } : statement;
}
