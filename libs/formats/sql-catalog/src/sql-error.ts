/** The text that was parsed. `firstLine` is its line number in the script that it came from. */
export interface SourceText {
  readonly text: string;
  readonly firstLine: number;
}

/** A range of a source, in UTF-16 code units; `end` is exclusive. */
export interface Span {
  readonly source: SourceText;
  readonly start: number;
  readonly end: number;
}

/** The position of a node that was not parsed from text. */
export const NO_SPAN: Span = { source: { text: "", firstLine: 1 }, start: 0, end: 0 };

export interface ErrorPosition {
  /** The line, counted from 1. */
  readonly line: number;
  /** The column, counted from 1. */
  readonly column: number;
  /** Two lines: the text around the error, and carets under the offending word. */
  readonly excerpt: string;
}

const EXCERPT_MARGIN = 60;

/** A statement is invalid. The message has the position, the reason, a suggestion and an excerpt. */
export class SqlError extends Error {
  override readonly name = "SqlError";
  /** The message without position and excerpt. */
  readonly reason: string;
  readonly position: ErrorPosition | undefined;

  constructor(reason: string, at: Span = NO_SPAN, suggestion?: string) {
    const position = at.source === NO_SPAN.source ? undefined : positionOf(at);
    const text = suggestion === undefined ? reason : `${reason} Did you mean ${suggestion}?`;
    super(position ? `line ${position.line}:${position.column}: ${text}\n${position.excerpt}` : text);
    this.reason = text;
    this.position = position;
  }
}

function positionOf({ source: { text, firstLine }, start, end }: Span): ErrorPosition {
  const lines = text.slice(0, start).split("\n");
  const before = lines.at(-1)!;
  const rest = /^[^\r\n]*/.exec(text.slice(start, start + EXCERPT_MARGIN))![0];
  const lead = before.length > EXCERPT_MARGIN ? `...${before.slice(-EXCERPT_MARGIN)}` : before;
  const carets = "^".repeat(Math.max(1, Math.min(end - start, rest.length)));
  return {
    line: firstLine + lines.length - 1,
    column: before.length + 1,
    excerpt: `${(lead + rest).replace(/\p{Cc}/gu, " ")}\n${" ".repeat(lead.length)}${carets}`,
  };
}

/** Shortens a user's text for a message. */
export function abbreviate(text: string): string {
  return text.length > 80 ? `${text.slice(0, 77)}...` : text;
}
