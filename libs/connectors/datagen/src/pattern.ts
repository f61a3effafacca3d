// Generates strings that match a regular expression: literals, classes, groups, alternatives and quantifiers.
import { ConfigError } from "@moldau/connect";

/** Returns a number from 0 up to, but not including, 1. */
export type Random = () => number;
type Part = (random: Random) => string;

const UNBOUNDED_REPEATS = 8;
const LENGTH_MAX = 1 << 20;
const CLASSES: Readonly<Record<string, string>> = { d: "0-9", w: "a-zA-Z0-9_", s: " " };
const TOKEN = /\[(?:\\.|[^\]])*\]|\{\d+(?:,\d*)?\}|\(\?:|\\?./gsu;

export function pick<T>(options: readonly T[], random: Random): T {
  return options[Math.floor(random() * options.length)]!;
}

/**
 * Parses the expression by recursive descent. Each rule consumes `tokens`, and returns a `Part` that generates matching text.
 * @throws ConfigError
 */
export function compilePattern(pattern: string): Part {
  const tokens: string[] = pattern.replace(/^\^|(?<!\\)\$$/g, "").match(TOKEN) ?? [];
  const unsupported = (token: string): Error =>
    new ConfigError(`The generator does not support ${token} in ${pattern}.`);

  function alternatives(): Part {
    const options: Part[][] = [[]];
    while (tokens.length > 0 && tokens[0] !== ")") {
      const token = tokens.shift()!;
      if (token === "|") options.push([]);
      else options.at(-1)!.push(repeated(atom(token)));
    }
    return (random) => pick(options, random).reduce((text, part) => text + part(random), "");
  }

  function atom(token: string): Part {
    if (token === "(" || token === "(?:") {
      const group = alternatives();
      if (tokens.shift() !== ")") throw unsupported("an open group");
      return group;
    }
    if (/^(\[\^|\[\]|\[$|[*+?]|\{\d)/.test(token)) throw unsupported(token);
    const members = token.startsWith("[") ? token.slice(1, -1) : token;
    const characters = charactersOf(token === "." ? "\\w" : members);
    return (random) => pick(characters, random);
  }

  function charactersOf(members: string): string[] {
    return [...members.matchAll(/\\(.)|(.)-(.)|./gsu)].flatMap(([member, escaped, first, last]) => {
      if (escaped && /[a-z\d]/i.test(escaped)) {
        if (!Object.hasOwn(CLASSES, escaped)) throw unsupported(member);
        return charactersOf(CLASSES[escaped]!);
      }
      if (!first) return [escaped ?? member];
      const [from, to] = [first.codePointAt(0)!, last!.codePointAt(0)!];
      if (to < from) throw unsupported(member);
      return Array.from({ length: to - from + 1 }, (_, i) => String.fromCodePoint(from + i));
    });
  }

  function repeated(part: Part): Part {
    const quantifier = { "?": "{0,1}", "*": "{0,}", "+": "{1,}" }[tokens[0] ?? ""] ?? tokens[0] ?? "";
    const bounds = /^\{(\d+)(,(\d*))?\}$/.exec(quantifier);
    if (!bounds) return part;
    tokens.shift();
    const min = Number(bounds[1]);
    const maxOfRange = bounds[3] ? Number(bounds[3]) : min + UNBOUNDED_REPEATS;
    const max = bounds[2] === undefined ? min : maxOfRange;
    if (max < min || max > LENGTH_MAX) throw unsupported(quantifier);
    return (random) => {
      let text = "";
      for (let count = min + Math.floor(random() * (max - min + 1)); count > 0; count--) {
        text += part(random);
        if (text.length > LENGTH_MAX) throw unsupported(`more than ${LENGTH_MAX} characters`);
      }
      return text;
    };
  }

  const whole = alternatives();
  if (tokens.length > 0) throw unsupported("a ) without a group");
  return whole;
}
