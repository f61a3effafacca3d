// Parses the options of a .proto file, such as `(a).b = 1`. A value in braces or angle brackets is a message in Protobuf's
// text format.
import { messageValue, plainKey } from "../options";
import { DEPTH_MAX, type Entry, type Key, type Option, type Value } from "../proto-file";
import type { Tokens } from "./tokens";

/** Parses what follows the word `option`. */
export function optionStatement(tokens: Tokens): Option {
  const found = option(tokens);
  tokens.expect(";");
  return found;
}

/** `[a = 1, b = 2]`, or nothing. */
export function bracketedOptions(tokens: Tokens): Option[] {
  if (!tokens.take("[")) return [];
  const options = tokens.commaSeparated(() => option(tokens));
  tokens.expect("]");
  return options;
}

function option(tokens: Tokens): Option {
  const path: Option["path"] = [key(tokens, "(", ")")];
  while (tokens.take(".")) path.push(key(tokens, "(", ")"));
  if (path.length > DEPTH_MAX) tokens.fail(`the name of this option has more than ${DEPTH_MAX} parts`);
  tokens.expect("=");
  return { path, value: value(tokens) };
}

/**
 * Parses a plain name, or the name of an extension. An extension stands in parentheses in an option's path, and in square
 * brackets inside a message.
 */
function key(tokens: Tokens, open: "(" | "[", close: string): Key {
  // Confluent's registry stores dotted names inside braces, although protoc rejects them.
  if (!tokens.take(open))
    return plainKey(open === "[" ? tokens.dottedName() : tokens.identifier("the name of an option"));
  let name = tokens.dottedName();
  if (tokens.take("/")) name += `/${tokens.dottedName()}`;
  tokens.expect(close);
  return { name, isExtension: true };
}

function value(tokens: Tokens): Value {
  if (tokens.isString()) return { kind: "string", text: tokens.string() };
  if (tokens.next === "{" || tokens.next === "<") return message(tokens);
  if (tokens.next === "[") return list(tokens);
  const sign = tokens.take("-", "+") === "-" ? "-" : "";
  return { kind: "word", text: sign + (/^\.?\d/.test(tokens.next) ? tokens.advance() : tokens.dottedName("a value")) };
}

function message(tokens: Tokens): Value {
  const entries: Entry[] = [];
  tokens.between(tokens.next, tokens.next === "{" ? "}" : ">", () => {
    const name = key(tokens, "[", "]");
    if (!["{", "<", "["].includes(tokens.next)) tokens.expect(":");
    entries.push({ key: name, value: value(tokens) });
    tokens.take(",");
  });
  return messageValue(entries);
}

function list(tokens: Tokens): Value {
  const items: Value[] = [];
  tokens.between("[", "]", () => {
    items.push(value(tokens));
    if (tokens.next !== "]") tokens.expect(",");
  });
  return { kind: "list", items };
}
