// The sets of characters in PostgreSQL's regular expressions, as the contents of a bracket of RE2. They are lists of ranges,
// because RE2 cannot subtract or nest classes.

const SPACE = String.raw`[\t-\r \u1680\u2000-\u2006\u2008-\u200a\u2028\u2029\u205f\u3000]`;
const ALNUM = String.raw`[\p{Alphabetic}\p{Nd}]`;
const PRINT = String.raw`[^\p{Cn}\p{Cc}\u2028\u2029]`;

/** The classes of the C library's UTF-8 locales, in which only ASCII has digits. */
const CLASSES: ReadonlyMap<string, string> = new Map([
  ["alnum", ALNUM],
  ["alpha", `[${ALNUM}--[0-9]]`],
  ["ascii", String.raw`\p{ASCII}`],
  ["blank", String.raw`[\t ]`],
  ["cntrl", String.raw`\p{Cc}`],
  ["digit", "[0-9]"],
  ["graph", `[${PRINT}--${SPACE}]`],
  ["lower", String.raw`[\p{Lowercase}\u01c5\u01c8\u01cb\u01f2]`],
  ["print", PRINT],
  ["punct", `[${PRINT}--${SPACE}--${ALNUM}]`],
  ["space", SPACE],
  ["upper", String.raw`[\p{Uppercase}\p{Lt}]`],
  ["word", `[${ALNUM}_]`],
  ["xdigit", String.raw`\p{ASCII_Hex_Digit}`],
]);

export const CODE_POINT_MAX = 0x10ffff;
const isSurrogate = (code: number) => code >= 0xd800 && code <= 0xdfff;

type Range = readonly [first: number, last: number];

const ranges = new Map<string, readonly Range[]>();

/** Outside these ranges, all code points are unassigned or private, so one stands for a block. */
const blockSizeAt = (code: number) => (code < 0x34000 || (code >= 0xe0000 && code < 0xe1000) ? 1 : 0x1000);

/** Tests the code points, once for each class that is used. */
function rangesOf(source: string): readonly Range[] {
  return ranges.getOrInsertComputed(source, () => {
    const member = new RegExp(source, "v");
    const found: [number, number][] = [];
    for (let code = 0; code <= CODE_POINT_MAX; code += blockSizeAt(code)) {
      if (!member.test(String.fromCodePoint(code))) continue;
      const last = code + blockSizeAt(code) - 1;
      if (found.at(-1)?.[1] === code - 1) found.at(-1)![1] = last;
      else found.push([code, last]);
    }
    return found;
  });
}

function literal(code: number): string {
  return code < 0x80 || isSurrogate(code) ? `\\x{${code.toString(16)}}` : String.fromCodePoint(code);
}

const textOf = ([first, last]: Range) => (first === last ? literal(first) : `${literal(first)}-${literal(last)}`);

/** The members of a class such as `alpha`, or all other characters. Undefined if there is no such class. */
export function classMembers(name: string, { isNegated = false, ignoresCase = false }): string | undefined {
  const source = CLASSES.get(ignoresCase && (name === "lower" || name === "upper") ? "alpha" : name);
  if (source === undefined) return undefined;
  return rangesOf(isNegated ? `[^${source}]` : source)
    .map(textOf)
    .join("");
}

/** The characters of a range. With `ignoresCase`, their upper and lower cases follow. */
export function rangeMembers(range: Range, ignoresCase: boolean): string {
  const [first, last] = range;
  let members = textOf(range);
  if (!ignoresCase) return members;
  for (const [from, to] of first === last ? [range] : rangesOf(String.raw`\p{Changes_When_Casemapped}`)) {
    for (let code = Math.max(from, first); code <= Math.min(to, last); code++) {
      const character = String.fromCodePoint(code);
      for (const other of [character.toLowerCase(), character.toUpperCase()]) {
        const otherCode = other.codePointAt(0)!;
        const isSingle = String.fromCodePoint(otherCode) === other;
        if (isSingle && (otherCode < first || otherCode > last)) members += literal(otherCode);
      }
    }
  }
  return members;
}
