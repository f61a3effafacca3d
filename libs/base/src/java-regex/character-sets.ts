// The character sets of java.util.regex, such as \d, [a-z] and \p{Alpha}, as predicates. They depend on Java's flags: `i`
// ignores case, `u` extends that to Unicode, `U` makes the predefined classes Unicode-aware, and `d` leaves \n as the only line
// terminator. Source: Pattern, CharPredicates.
import { POSIX_CLASSES } from "./posix-classes";

/** A set of characters. Its argument is one code point. */
export type CharacterSet = (character: string) => boolean;

/** The letters of the flags that are switched on, as in `(?iu)`. */
export type Flags = string;

const setOf =
  (pattern: RegExp): CharacterSet =>
  (character) =>
    pattern.test(character);

export const not =
  (set: CharacterSet): CharacterSet =>
  (character) =>
    !set(character);

/** Without the flag `u`, only ASCII letters have a case. Java maps single characters, so ß stays ß. */
function inCase(character: string, to: "toUpperCase" | "toLowerCase", flags: Flags): string {
  if (character > "\x7f" && !flags.includes("u")) return character;
  const mapped = character[to]();
  if (mapped.length === character.length) return mapped;
  return character === "İ" ? "i" : character;
}

/** A form in which characters are equal if the flags make them equivalent. */
export function folded(character: string, flags: Flags): string {
  return flags.includes("i") ? inCase(inCase(character, "toUpperCase", flags), "toLowerCase", flags) : character;
}

export function single(expected: string, flags: Flags): CharacterSet {
  const form = folded(expected, flags);
  return (character) => folded(character, flags) === form;
}

export function range(first: string, last: string, flags: Flags): CharacterSet {
  const [low, high] = [first.codePointAt(0)!, last.codePointAt(0)!];
  const contains = (character: string) => character.codePointAt(0)! >= low && character.codePointAt(0)! <= high;
  if (!flags.includes("i")) return contains;
  return (character) => [character, inCase(character, "toUpperCase", flags), folded(character, flags)].some(contains);
}

export function lineTerminators(flags: Flags): CharacterSet {
  return setOf(flags.includes("d") ? /\n/ : /[\n\r\u0085\u2028\u2029]/);
}

const cased = /[\p{Lowercase}\p{Uppercase}\p{Lt}]/u;

/** The POSIX classes: their exact names, and their sets with the flag `U` or the prefix `Is`. */
const posix: Readonly<Record<string, readonly [name: string, unicode: RegExp]>> = {
  lower: ["Lower", /\p{Lowercase}/u],
  upper: ["Upper", /\p{Uppercase}/u],
  alpha: ["Alpha", /\p{Alphabetic}/u],
  digit: ["Digit", /\p{Nd}/u],
  alnum: ["Alnum", /[\p{Alphabetic}\p{Nd}]/u],
  punct: ["Punct", /\p{P}/u],
  graph: ["Graph", /[^\p{Z}\p{Cc}\p{Cs}\p{Cn}]/u],
  print: ["Print", /[^\p{Zl}\p{Zp}\p{Cc}\p{Cs}\p{Cn}]/u],
  blank: ["Blank", /[\p{Zs}\t]/u],
  cntrl: ["Cntrl", /\p{Cc}/u],
  xdigit: ["XDigit", /[\p{Nd}\p{Hex_Digit}]/u],
  space: ["Space", /\p{White_Space}/u],
  word: ["Word", /[\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\p{Join_Control}]/u],
};

/** Java's names, in lower case and without underscores, for sets that JavaScript names differently. */
const named: Readonly<Record<string, RegExp>> = {
  all: /./su,
  ld: /[\p{L}\p{Nd}]/u,
  l1: /[^\u0100-\u{10ffff}]/u,
  alphabetic: /\p{Alphabetic}/u,
  assigned: /\P{Cn}/u,
  control: /\p{Cc}/u,
  hexdigit: /[\p{Nd}\p{Hex_Digit}]/u,
  ideographic: /\p{Ideographic}/u,
  letter: /\p{L}/u,
  lowercase: /\p{Lowercase}/u,
  uppercase: /\p{Uppercase}/u,
  titlecase: /\p{Lt}/u,
  punctuation: /\p{P}/u,
  whitespace: /\p{White_Space}/u,
  javalowercase: /\p{Lowercase}/u,
  javauppercase: /\p{Uppercase}/u,
  javatitlecase: /\p{Lt}/u,
  javaalphabetic: /\p{Alphabetic}/u,
  javadigit: /\p{Nd}/u,
  javaletter: /\p{L}/u,
  javaletterordigit: /[\p{L}\p{Nd}]/u,
  javaspacechar: /\p{Z}/u,
};

function posixSet(name: string, isUnicode: boolean, flags: Flags): CharacterSet {
  const ignoresCase = flags.includes("i") && (name === "lower" || name === "upper");
  if (ignoresCase) return setOf(isUnicode ? cased : /[A-Za-z]/);
  const [exactName, unicode] = posix[name]!;
  if (isUnicode) return setOf(unicode);
  return setOf(name === "word" ? /\w/ : new RegExp(`[${POSIX_CLASSES.get(exactName)!}]`));
}

/** The set of `\d`, `\w`, `\s`, `\h` or `\v`, or with a capital letter its complement; undefined for other letters. */
export function predefined(letter: string, flags: Flags): CharacterSet | undefined {
  if (/^[DWSHV]$/.test(letter)) return not(predefined(letter.toLowerCase(), flags)!);
  if (letter === "h") return setOf(/[\p{Zs}\t\u180e]/u);
  if (letter === "v") return setOf(/[\n-\r\u0085\u2028\u2029]/);
  const name = { d: "digit", w: "word", s: "space" }[letter];
  return name === undefined ? undefined : posixSet(name, flags.includes("U"), flags);
}

/** The set of `\p{name}`; undefined if it is unknown here, as Unicode blocks are. */
export function property(name: string, flags: Flags): CharacterSet | undefined {
  const [, prefix, rest] = /^(Is|(?:gc|general_category|sc|script)=|)(.*)$/s.exec(
    name.replace(/^\w+=/, (key) => key.toLowerCase()),
  )!;
  const plain = rest!.toLowerCase().replaceAll("_", "");
  if (flags.includes("i") && /^L[lut]$/.test(rest!)) return setOf(/\p{LC}/u);
  if (flags.includes("i") && /^(java)?(lower|upper|title)case$/.test(plain)) return setOf(cased);
  if (Object.hasOwn(posix, plain)) return posixSet(plain, prefix === "Is" || flags.includes("U"), flags);
  if (Object.hasOwn(named, plain)) return setOf(named[plain]!);
  if (!/^\w+$/.test(rest!)) return undefined;
  const script = rest!.toLowerCase().replace(/(?<=^|_)[a-z]/g, (letter) => letter.toUpperCase());
  for (const candidate of [rest!, `Script=${script}`]) {
    try {
      return setOf(new RegExp(`\\p{${candidate}}`, "u"));
    } catch {
      // JavaScript has no property of this name.
    }
  }
  return undefined;
}
