// CREATE [OR REPLACE] TABLES [IF NOT EXISTS] FROM CAPTURE name.
import type { CaptureStatement } from "./ast";
import type { Cursor } from "./cursor";

/** Parses the part of the statement after TABLES. */
export function createCapturedTables(cursor: Cursor, replaces: boolean): CaptureStatement {
  const ifNotExists = cursor.acceptPhrase("IF", "NOT", "EXISTS");
  cursor.expect("FROM");
  cursor.expect("CAPTURE");
  return { kind: "createCapturedTables", capture: cursor.name("the name of a capture"), replaces, ifNotExists };
}
