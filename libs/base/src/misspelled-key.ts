// Decides whether a configuration key is a misspelling. A start fails on this verdict, so it is much narrower than
// `nearestName`, which only adds a hint to a message: real keys often differ in one word, as `min` and `max` do.
import { editDistance, nearestName } from "./nearest-name";

/** A word of this length may have two wrong letters. */
const LONG_WORD = 8;
const SLIPS_MAX = 2;
/** Shorter keys, such as `id` and `port`, are too similar to unrelated names. */
const KEY_LENGTH_MIN = 6;

/**
 * The known key that `key` misspells; undefined if there is none, or if `key` is known. A misspelling has other separators or
 * upper-case letters, or has the same words with a slip in one or two of them.
 */
export function misspelledKey(key: string, known: Iterable<string>): string | undefined {
  if (key.length < KEY_LENGTH_MIN) return undefined;
  const words = wordsOf(key);
  const letters = words.join("");
  let best: { name: string; slips: number } | undefined;
  for (const name of known) {
    if (name === key) return undefined;
    // The lengths differ by the slips, and by missing separators.
    if (Math.abs(name.length - key.length) > 2 * SLIPS_MAX) continue;
    const others = wordsOf(name);
    // Wrong separators hide the words, so only one further slip is recognized.
    const joined = editDistance(letters, others.join(""), 2);
    const slips = words.length === others.length && joined > 0 ? slipsBetween(words, others) : [0, 1][joined];
    if (slips !== undefined && slips <= SLIPS_MAX && slips < (best?.slips ?? Infinity)) best = { name, slips };
  }
  return best?.name;
}

/** The error for a `moldau.*` key that does not exist. No other program has such keys, so it is misspelled or was removed. */
export function unknownOwnKeyText(key: string, known: Iterable<string>): string {
  const near = nearestName(key, known);
  const remedy = near ? `did you mean ${near}? Otherwise remove it.` : "remove it.";
  return `unknown key ${key}: ${remedy} CHANGELOG.md lists the keys that each release has removed`;
}

function wordsOf(key: string): string[] {
  return key.toLowerCase().split(/[._-]+/);
}

function slipsBetween(words: readonly string[], others: readonly string[]): number {
  let sum = 0;
  for (const [index, word] of words.entries()) {
    const other = others[index]!;
    const allowed = other.length >= LONG_WORD ? 2 : 1;
    const distance = editDistance(word, other, allowed + 1);
    // Scripts keep addresses in variables such as KAFKA_BROKER_IP.
    if (distance > allowed || (word === "ip" && distance > 0)) return Infinity;
    sum += distance;
  }
  return sum;
}
