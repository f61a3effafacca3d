/** A value does not fit a type, or an operation has no result. It concerns one record, not the query. */
export class ValueError extends Error {
  override name = "ValueError";
}

/** A user's text for an error message, in quotes and of bounded length. */
export function excerpt(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);
}
