// CREATE TABLES FROM CAPTURE as a definition. It consists of the tables that name the capture in their property CAPTURE.
import type { Caller } from "@moldau/services-kit";
import { quoteName, type Statement } from "@moldau/sql";
import { creationText, findCapture, noCaptureText, tableNamesOf } from "../connectors/capture-statement";
import type { SqlNode } from "../sql-node";

/** A capture is found in any case, so its name has one spelling here. */
export function captureDefinition(text: string) {
  const capture = text.toUpperCase();
  const name = `TABLES FROM CAPTURE ${quoteName(capture)}`;
  return { name, statement: `CREATE ${name};`, needs: [], capture };
}

/** The capture whose statement has declared the table. */
export function captureOf(creation: Statement): string | undefined {
  if (creation.kind !== "createSource") return undefined;
  const value = creation.properties.find(({ name }) => name.text.toUpperCase() === "CAPTURE")?.value.value;
  return typeof value === "string" ? value : undefined;
}

interface UndeclaredTable {
  readonly name: string;
  readonly statement: string;
  /** Why the statement would fail now. */
  readonly problem?: string | undefined;
  /** The capture is still reading the table, so the problem may end by itself. */
  readonly isStale: boolean;
}

/** The tables of the capture that the catalog lacks. `problemOf` is a dry run. */
export async function undeclaredTables(
  capture: string,
  context: { node: SqlNode; caller: Caller },
  problemOf: (statement: string) => Promise<string | undefined>,
): Promise<{ tables: UndeclaredTable[]; absence?: string }> {
  const found = await findCapture(capture, context);
  if (found === undefined) return { tables: [], absence: noCaptureText(capture) };
  const { store } = context.node;
  await store.refresh();
  const tables: UndeclaredTable[] = [];
  for (const [name, topic] of tableNamesOf(Object.keys(found.mark.offsets), found.prefix)) {
    if (store.state.catalog.sources.get(name)?.topic === topic) continue;
    const statement = creationText({ name, topic, capture });
    const isStale = Object.hasOwn(found.mark.stale, topic);
    tables.push({ name: quoteName(name), statement, problem: await problemOf(statement), isStale });
  }
  return { tables };
}
