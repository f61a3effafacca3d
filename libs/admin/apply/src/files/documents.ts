// From the text of a YAML or JSON file to validated documents that know their lines.
import { nearestName } from "@moldau/base";
import { decode } from "@moldau/validation";
import { isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments, visit, type YAMLError } from "yaml";
import type { Place } from "../planner/resource";
import { errorAt } from "../problems";
import type { SourceFile } from "./find-files";
import { type Kind, KINDS, type Manifest } from "./kinds";

type Path = readonly (string | number)[];
type Mapping = Record<string, unknown>;

export interface Document<Value = unknown> {
  readonly value: Value;
  /** The place of a field, or of the nearest field around it. */
  readonly at: (...path: Path) => Place;
}

export const isMapping = (value: unknown): value is Mapping =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Parses the documents of a file. The items of a list, as kubectl prints it, are documents too. */
export function parseDocuments({ path: file, text }: SourceFile): Document[] {
  if (text.includes("\0")) throw errorAt({ file, line: 1 }, "the file is not text; save it as UTF-8");
  const lineCounter = new LineCounter();
  const placeOf = (offset = 0): Place => ({ file, line: lineCounter.linePos(offset).line });
  const options = { lineCounter, merge: true, prettyErrors: false, stringKeys: true };
  return parseAllDocuments(text, options).flatMap((document) => {
    const [error] = [...document.errors, ...document.warnings.filter(({ code }) => code === "TAG_RESOLVE_FAILED")];
    if (error) {
      const place = placeOf(error.pos[0]);
      throw errorAt(place, syntaxText(error, text.split("\n")[place.line - 1] ?? ""));
    }
    visit(document, {
      // Parsing a number would change 9223372036854775807, 1.10 and 007. Such a value keeps its text, unless its field must be
      // a number.
      Scalar(_key, node, parents) {
        if (typeof node.value !== "number" || String(node.value) === node.source) return;
        const field = parents.at(-1)!;
        const isQuantity =
          "key" in field &&
          /^(partitions|replicas|tasksMax|attempts|backoffMs|\w+(Rate|Percentage))$/.test(String(field.key));
        if (!isQuantity) node.value = node.source;
      },
      Alias(_key, node, parents) {
        const target = node.resolve(document);
        if (target !== undefined && !parents.includes(target)) return;
        throw errorAt(
          placeOf(node.range?.[0]),
          "the alias has no earlier anchor; put a value that begins with * in quotes",
        );
      },
    });
    const at = (...path: Path) => placeOf(offsetOf(document.contents, path));
    try {
      return itemsOf({ value: document.toJS({ maxAliasCount: 10_000 }), at });
    } catch (failure) {
      throw errorAt(at(), (failure as Error).message);
    }
  });
}

/** Describes a syntax error. Quotations in the parser's message are removed, because the file may contain a password. */
function syntaxText({ code, message }: YAMLError, line: string): string {
  if (line.includes("{{")) return "this is a template; render it first, as in helm template … | moldau apply -f -";
  if (/^\s*(```|\/\/|\/\*)/.test(line)) return "neither YAML nor JSON allows this line; begin a comment with #";
  if (/^ *\u00a0|:\u00a0/.test(line)) return "the line has a no-break space; replace it with a space";
  if (code === "DUPLICATE_KEY") return "the key appears twice; remove one, or separate two resources with ---";
  return `invalid YAML: ${message.replace(/(: |(?<=escape sequence) ).*/s, "")}`;
}

function itemsOf({ value, at }: Document): Document[] {
  if (Array.isArray(value))
    return value.flatMap((item: unknown, index) => itemsOf({ value: item, at: at.bind(null, index) }));
  if (isMapping(value) && String(value.kind).endsWith("List") && Array.isArray(value.items)) {
    return itemsOf({ value: value.items, at: at.bind(null, "items") });
  }
  return value === null ? [] : [{ value, at }];
}

/** Returns the position in the file of the field at `path`, or of the deepest part of the path that exists. */
function offsetOf(root: unknown, path: Path): number | undefined {
  let node = root;
  let start = root;
  for (const step of path) {
    const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && key.value === step) : undefined;
    node = isSeq(node) ? node.items[Number(step)] : pair?.value;
    start = pair?.key ?? node ?? start;
  }
  return isNode(start) ? start.range?.[0] : undefined;
}

/** Validates a document against the schema of its kind. @throws ApplyError with the line of the first violation */
export function validated<K extends Kind>(kind: K, { value, at }: Document): Document<Manifest<K>> {
  const manifest = { spec: {}, ...(withoutNulls(value) as Mapping) };
  const { violation } = decode(KINDS[kind], manifest);
  if (violation === undefined) return { value: manifest as Manifest<K>, at };
  const { path, message } = violation;
  const [, unknown = "", known] = /^has the unknown field (.*); it takes (.*)$/s.exec(message) ?? [];
  const near = known && nearestName(unknown, known.split(", "));
  const text = near ? `has the unknown field ${unknown}; did you mean ${near}?` : message;
  throw errorAt(at(...path, ...(known ? [unknown] : [])), `${path.join(".") || kind} ${text}`);
}

/** As in Kubernetes, a field without a value is absent. A configuration key without a value is a mistake. */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isMapping(value)) return value;
  const entries = Object.entries(value).filter(([, each]) => each !== null);
  return Object.fromEntries(entries.map(([key, each]) => [key, key === "config" ? each : withoutNulls(each)]));
}
