/** A schema is invalid, or beyond a limit. The message is for its author. */
export class SchemaError extends Error {
  override name = "SchemaError";
}

/** "line 3, column 7", both counted from 1. */
export function positionIn(text: string, offset: number): string {
  const lines = text.slice(0, offset).split("\n");
  return `line ${lines.length}, column ${lines.at(-1)!.length + 1}`;
}
