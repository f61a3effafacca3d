/** A value does not fit a type, or an operation has no result. It concerns one record, not the query. */
export class ValueError extends Error {
  override name = "ValueError";
}

/** A number is beyond the range of its type. */
export class Overflow extends ValueError {}

/** The record is the event of a TRUNCATE. A reader that holds the rows of the table can follow it. */
export class TableTruncated extends ValueError {}

/** A user's text for an error message, in quotes and of bounded length. */
export function excerpt(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);
}
