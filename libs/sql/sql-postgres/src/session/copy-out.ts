// The rows of COPY … TO STDOUT. Source: "File Formats" on the page COPY of PostgreSQL's manual.
import { PostgresError } from "../errors";
import type { Channel } from "../wire/channel";
import { COPY_DONE, copyData, copyOutResponse, dataRow, int16 } from "../wire/messages";
import type { CopyOptions } from "./copy-options";
import type { Portal, RowFraming } from "./portal";

/** The signature, the flags, and the length of the extension. */
const BINARY_HEADER = Buffer.from("PGCOPY\n\xff\r\n\0\0\0\0\0\0\0\0\0", "latin1");
/** The type and the length of a message. */
const MESSAGE_HEADER_BYTES = 5;
const ESCAPES: Readonly<Record<string, string>> = { "\b": "b", "\f": "f", "\n": "n", "\r": "r", "\t": "t", "\v": "v" };

/** A pattern that matches any one of these characters. */
const anyOf = (characters: string, flags?: string) =>
  new RegExp(
    `[${Array.from(characters, (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, "0")}`).join("")}]`,
    flags,
  );

/** Returns the function that prints a line. `isForced` has a flag for each column that is always quoted. */
function linePrinterOf(
  { format, delimiter, nullText, quote, escape }: CopyOptions,
  isForced: readonly boolean[] = [],
): (values: readonly (string | null)[]) => string {
  const special = anyOf(`${Object.keys(ESCAPES).join("")}\\${delimiter}`, "g");
  const [needsQuotes, needsEscape] = [anyOf(`\r\n${delimiter}${quote}`), anyOf(quote + escape, "g")];
  const fieldOf = (text: string, index: number, count: number): string => {
    if (format === "text") return text.replace(special, (character) => `\\${ESCAPES[character] ?? character}`);
    // A line with only `\.` ends the input of COPY FROM.
    const isPlain =
      !isForced[index] && text !== nullText && !needsQuotes.test(text) && !(count === 1 && text === "\\.");
    return isPlain ? text : quote + text.replace(needsEscape, (character) => escape + character) + quote;
  };
  return (values) =>
    `${values.map((text, index) => (text === null ? nullText : fieldOf(text, index, values.length))).join(delimiter)}\n`;
}

/** A tuple of the binary format has the same body as a DataRow, so only the type of the message is changed, to CopyData ("d"). */
const binaryTuple: RowFraming = (values) => dataRow(values).fill("d", 0, 1);

/** Resolves with the number of rows. */
export async function copyOut(channel: Channel, portal: Portal, options: CopyOptions): Promise<number> {
  const names = portal.columns.map(({ name }) => name);
  const { format, hasHeader, quoted } = options;
  const unknown = quoted === "all" ? undefined : quoted.find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new PostgresError("undefined_column", `FORCE_QUOTE names "${unknown}", which is not copied.`);
  channel.send(copyOutResponse(format === "binary", names.length));
  if (hasHeader) channel.send(copyData(Buffer.from(linePrinterOf(options)(names))));
  const print = linePrinterOf(
    options,
    names.map((name) => quoted === "all" || quoted.includes(name)),
  );
  const line: RowFraming = (values) => copyData(Buffer.from(print(values as (string | null)[])));
  const count = await (format === "binary" ? copyBinary(channel, portal) : portal.fetch(channel, Infinity, [], line));
  channel.send(COPY_DONE);
  return count;
}

/** As in PostgreSQL, the header is in the message of the first tuple, where some readers expect it. */
async function copyBinary(channel: Channel, portal: Portal): Promise<number> {
  let header: Buffer | undefined = BINARY_HEADER;
  const count = await portal.fetch(channel, Infinity, [1], (values) => {
    const tuple = binaryTuple(values);
    const message = header ? copyData(header, tuple.subarray(MESSAGE_HEADER_BYTES)) : tuple;
    header = undefined;
    return message;
  });
  // A field count of -1 ends the data.
  channel.send(count === 0 ? copyData(BINARY_HEADER, int16(-1)) : copyData(int16(-1)));
  return count;
}
