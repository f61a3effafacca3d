// Lists of offsets, as Kafka's tools export them and as spreadsheets save them again.

/** One row; `group` is undefined if the list has no such column. Nothing is checked yet but the number of cells. */
export interface OffsetRow {
  /** The row's place, for messages. */
  readonly at: { readonly line: number; readonly text: string };
  readonly group: string | undefined;
  readonly topic: string;
  readonly partition: string;
  readonly offset: string;
}

const separators = [",", ";", "\t"];
const withoutGroup = ["topic", "partition", "offset"];
const withGroup = ["group", ...withoutGroup];

/**
 * Rows of `topic,partition,offset`, or of four cells with the group first. The separator may also be a semicolon or a tab. The first row
 * may name the columns; then they may be in any order, and others are ignored. Empty rows and comments are skipped.
 */
export function offsetRows(text: string): OffsetRow[] {
  const rows: OffsetRow[] = [];
  let separator: string | undefined;
  let headerColumns: readonly string[] | undefined;
  text.split(/\r\n|\r|\n/).forEach((line, i) => {
    // The first line of some spreadsheets' files tells them how to open it.
    if (i === 0 && /^"?sep=.?"?$/i.test(line)) return;
    const found = separator ?? separators.find((each) => cellsOf(line, each).length >= 3);
    const cells = cellsOf(line, found ?? ",");
    if (cells.length === 0) return;
    // A group id may begin with #, so a line that looks like a row with a group is not a comment.
    const isRowWithGroup = cells.length === 4 && isWhole(cells[2]!);
    if (line.startsWith("#") && !isRowWithGroup) return;
    const names = cells.map((cell) => cell.toLowerCase());
    if (separator === undefined && withoutGroup.every((column) => names.includes(column))) headerColumns = names;
    else {
      const columns = headerColumns ?? (cells.length === 4 ? withGroup : withoutGroup);
      const isComplete = headerColumns !== undefined || cells.length === columns.length;
      const cell = (column: string) => (isComplete ? cells[columns.indexOf(column)] : undefined);
      rows.push({
        at: { line: i + 1, text: line },
        group: cell("group"),
        topic: cell("topic") ?? "",
        // Some programs write every number with a fraction.
        partition: (cell("partition") ?? "").replace(/\.0$/, ""),
        offset: (cell("offset") ?? "").replace(/\.0$/, ""),
      });
    }
    separator = found;
  });
  return rows;
}

const isWhole = (cell: string): boolean => /^-?\d+$/.test(cell);

/** Why a row is rejected, as far as it can be told; begins with a semicolon. */
export function hintAbout({ at, partition, offset }: OffsetRow): string {
  const bad = [partition, offset].find((cell) => cell !== "" && !isWhole(cell));
  if (bad === undefined) return "";
  if (/^\d.*e\+?\d+$/i.test(bad)) return `; a spreadsheet has rounded ${bad}: format the column as whole numbers`;
  if (!/\d/.test(at.text)) return "; if it names the columns, call them topic, partition and offset";
  return `; ${bad} is not a whole number`;
}

/** The cells of a line, without empty ones at its end. Those in quotes may contain the separator, and quotes as `""`. */
function cellsOf(line: string, separator: string): string[] {
  const cells: string[] = [];
  let cell = "";
  let quoted = false;
  for (let at = 0; at < line.length; at++) {
    const char = line[at]!;
    if (char === '"' && quoted && line[at + 1] === '"') cell += line[++at]!;
    else if (char === '"' && (quoted || cell.trim() === "")) quoted = !quoted;
    else if (char === separator && !quoted) {
      cells.push(cell.trim());
      cell = "";
    } else cell += char;
  }
  cells.push(cell.trim());
  while (cells.at(-1) === "") cells.pop();
  return cells;
}
