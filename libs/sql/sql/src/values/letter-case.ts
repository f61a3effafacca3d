// PostgreSQL's locales from libc map each character by itself, to one character: Unicode's simple case mapping. JavaScript also
// applies SpecialCasing.txt, which turns the sharp s into SS, and gives sigma another form at the end of a word.

const IOTA_SUBSCRIPT = "\u0345";
/** The capital I with a dot, and the capital sigma. */
const SPECIAL_CAPITALS = /[\u0130\u03a3]/g;

export function simpleLowerCase(text: string): string {
  return text.replace(SPECIAL_CAPITALS, (capital) => capital.toLowerCase()[0]!).toLowerCase();
}

export function simpleUpperCase(text: string): string {
  const upper = text.toUpperCase();
  return upper.length === text.length ? upper : Array.from(text, upperCharacter).join("");
}

function upperCharacter(character: string): string {
  const parts = character.normalize("NFD");
  const hasSubscript = parts.length > 1 && parts.endsWith(IOTA_SUBSCRIPT);
  const upper = hasSubscript
    ? (parts.slice(0, -1).toUpperCase() + IOTA_SUBSCRIPT).normalize()
    : character.toUpperCase();
  return upper.length === character.length ? upper : character;
}
