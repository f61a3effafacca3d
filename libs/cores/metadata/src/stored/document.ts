// Moldau stores its own metadata (mirrors, tenants and so on) as Kafka ConfigRecords of private resource types. This file
// builds typed accessors for them. `resource` declares one config resource, called a row of the table `storedDocuments`. A
// document is a typed value under one of its keys. A `*` at the end of a resource name or key stands for an argument, such as a
// topic id. The accessors take these arguments in that order, and call them the address.

import type { ConfigResource, MetadataImage } from "../image";
import { type MetadataRecord, record } from "../records";

type Configs = Pick<MetadataImage, "configs">;
type Values = ReadonlyMap<string, string>;
type Id = string | number;
type Argument<Name extends string> = Name extends `${string}*` ? [id: Id] : [];
type Address<Name extends string, Key extends string> = [...Argument<Name>, ...Argument<Key>];

export interface ResourcePolicy {
  readonly type: number;
  /**
   * Who may see the values besides the nodes. Requests for configurations can neither read nor change any of them.
   *
   * - `operators`: the tools that read a node's files print them. Clients get what an extension call permits.
   * - `nodes`: they are credentials, which the tools redact and the bucket stores only encrypted.
   */
  readonly readers: "operators" | "nodes";
  /**
   * What the bucket of tiered storage has of the resource.
   *
   * - `nothing`: it describes this cluster's nodes, so a change causes no upload.
   * - `position`: a change causes an upload, but a restored cluster has its own values.
   * - `source`: it is uploaded, and a restore decides what follows from it.
   * - `copy`: it is uploaded, and restored as it is.
   */
  readonly inBucket: "nothing" | "position" | "source" | "copy";
}

export interface Format<Value> {
  parse(text: string): Value;
  print(value: Value): string;
}

export const text: Format<string> = { parse: (value) => value, print: (value) => value };
export const decimal: Format<number> = { parse: Number, print: String };
export const present: Format<true> = { parse: () => true, print: () => "true" };

/** Reading does not validate, because a later release may have added fields. */
export function json<Value>(): Format<Value> {
  return { parse: (value) => JSON.parse(value) as Value, print: (value) => JSON.stringify(value) };
}

/** The longest string of Kafka's protocol. */
const VALUE_BYTES_MAX = 32_767;
/** The length of a long document's parts. A UTF-16 unit takes at most three bytes, so a part fits into one value. */
const PART_LENGTH = 10_000;

interface Declaration<Key extends string, Value, IsLong extends boolean> {
  readonly key: Key;
  readonly format: Format<Value>;
  readonly isLong: IsLong;
  /** Only writing is limited, so that whatever a release has stored stays readable. */
  readonly bytesMax: number;
}

/** A document in a single record. */
export function short<Key extends string, Value>(key: Key, format: Format<Value>): Declaration<Key, Value, false> {
  return { key, format, isLong: false, bytesMax: VALUE_BYTES_MAX };
}

/** A JSON document that is stored in parts, as `KEY.0`, `KEY.1` and so on. */
export function long<Key extends string, Value>(
  key: Key,
  format: Format<Value>,
  { bytesMax }: { bytesMax: number },
): Declaration<Key, Value, true> {
  return { key, format, isLong: true, bytesMax };
}

interface Document<Name extends string, Key extends string, Value> {
  read(image: Configs, ...address: Address<Name, Key>): Value | undefined;
  /** Parses once. The result is the same object until the resource changes, and must not be modified. */
  readShared(image: Configs, ...address: Address<Name, Key>): Value | undefined;
}

export interface ShortDocument<Name extends string, Key extends string, Value> extends Document<Name, Key, Value> {
  /** Undefined removes the document. @throws RangeError if it is too large */
  record(value: Value | undefined, ...address: Address<Name, Key>): MetadataRecord;
  /** All documents whose keys match, by the argument of the key. The result is shared like that of `readShared`. */
  all(image: Configs, ...address: Argument<Name>): ReadonlyMap<string, Value>;
}

export interface LongDocument<Name extends string, Key extends string, Value> extends Document<Name, Key, Value> {
  /** The records of the parts that change. Undefined removes the document. @throws RangeError if it is too large */
  records(image: Configs, value: Value | undefined, ...address: Address<Name, Key>): MetadataRecord[];
}

export interface StoredResource<Name extends string = string> extends ResourcePolicy {
  readonly pattern: Name;
  /** The argument in the resource's name, or "" if it has none. Undefined for a resource of another row. */
  idOf(resource: ConfigResource): string | undefined;
  /** The cost grows with all configured resources. */
  ids(image: MetadataImage): string[];
  /** The stored form. It is the same object until the resource changes. */
  values(image: Configs, ...address: Argument<Name>): Values;
  /** Removes all documents, including those of later releases. */
  removal(image: Configs, ...address: Argument<Name>): MetadataRecord[];
}

type AnyDeclaration = Declaration<string, unknown, boolean>;

type Documents<Name extends string, Declarations> = {
  readonly [Field in keyof Declarations]: Declarations[Field] extends Declaration<infer Key, infer Value, infer IsLong>
    ? IsLong extends true
      ? LongDocument<Name, Key, Value>
      : ShortDocument<Name, Key, Value>
    : never;
};

/** Declares a config resource with the name `pattern`. The result has an accessor for each field of `declarations`. */
export function resource<Name extends string, Declarations extends Record<string, AnyDeclaration>>(
  policy: ResourcePolicy,
  pattern: Name,
  declarations: Declarations,
): StoredResource<Name> & Documents<Name, Declarations> {
  const name = new NamePattern(pattern);
  const values = (image: Configs, id?: Id) => image.configs(policy.type, name.with(id));
  const recordOf = (id: Id | undefined, key: string, value: string | null) =>
    record("ConfigRecord", { resourceType: policy.type, resourceName: name.with(id), name: key, value });
  const idOf = (other: ConfigResource) => (other.type === policy.type ? name.idIn(other.name) : undefined);
  const access: ResourceAccess = { name, values, recordOf };
  const documents = Object.entries(declarations).map(([field, each]) => [field, documentOf(access, each)]);
  return Object.assign(Object.fromEntries(documents) as Documents<Name, Declarations>, policy, {
    pattern,
    idOf,
    ids: (image: MetadataImage) => [...image.configuredResources()].flatMap((each) => idOf(each) ?? []),
    values,
    removal: (image: Configs, id?: Id) => [...values(image, id).keys()].map((key) => recordOf(id, key, null)),
  });
}

class NamePattern {
  readonly hasArgument: boolean;
  private readonly prefix: string;

  constructor(pattern: string) {
    this.hasArgument = pattern.endsWith("*");
    this.prefix = this.hasArgument ? pattern.slice(0, -1) : pattern;
  }

  with(id: Id | undefined): string {
    return this.hasArgument ? this.prefix + id! : this.prefix;
  }

  idIn(name: string): string | undefined {
    const matches = this.hasArgument ? name.startsWith(this.prefix) : name === this.prefix;
    return matches ? name.slice(this.prefix.length) : undefined;
  }
}

interface ResourceAccess {
  readonly name: NamePattern;
  readonly values: (image: Configs, id?: Id) => Values;
  readonly recordOf: (id: Id | undefined, key: string, value: string | null) => MetadataRecord;
}

/**
 * Builds the accessor of one document. `first` and `second` are its address: `first` is the argument of the resource name if
 * that has one, and the next is the argument of the key. Parsed values are cached by the identity of the resource's immutable
 * map.
 */
function documentOf({ name, values, recordOf }: ResourceAccess, declaration: AnyDeclaration): object {
  const { format, isLong, bytesMax } = declaration;
  const key = new NamePattern(declaration.key);
  const keyAt = (first?: Id, second?: Id) => key.with(name.hasArgument ? second : first);
  const shared = new WeakMap<Values, Map<string, unknown>>();
  const lists = new WeakMap<Values, Map<string, unknown>>();

  function parse(stored: Values, at: string): unknown {
    const printed = isLong ? joinParts(stored, at) : stored.get(at);
    return printed === undefined ? undefined : format.parse(printed);
  }

  function print(value: unknown, first?: Id, second?: Id): string | null {
    if (value === undefined) return null;
    const printed = format.print(value);
    // A UTF-16 unit takes at most three bytes, so short texts need no exact count.
    if (3 * printed.length <= bytesMax || utf8Length(printed) <= bytesMax) return printed;
    const document = `${name.with(first)}/${keyAt(first, second)}`.slice(0, 300);
    throw new RangeError(
      `the metadata document ${document} has ${utf8Length(printed)} bytes; the limit is ${bytesMax}`,
    );
  }

  return {
    read: (image: Configs, first?: Id, second?: Id) => parse(values(image, first), keyAt(first, second)),
    readShared(image: Configs, first?: Id, second?: Id) {
      const stored = values(image, first);
      if (stored.size === 0) return undefined;
      const at = keyAt(first, second);
      let parsed = shared.get(stored);
      if (parsed === undefined) {
        parsed = new Map<string, unknown>();
        shared.set(stored, parsed);
      }
      if (!parsed.has(at)) parsed.set(at, parse(stored, at));
      return parsed.get(at);
    },
    all(image: Configs, id?: Id) {
      const stored = values(image, id);
      let parsed = lists.get(stored);
      if (parsed !== undefined) return parsed;
      parsed = new Map();
      for (const [at, printed] of stored) {
        const argument = key.idIn(at);
        if (argument !== undefined) parsed.set(argument, format.parse(printed));
      }
      lists.set(stored, parsed);
      return parsed;
    },
    record: (value: unknown, first?: Id, second?: Id) =>
      recordOf(first, keyAt(first, second), print(value, first, second)),
    records: (image: Configs, value: unknown, first?: Id, second?: Id) =>
      changedParts(values(image, first), keyAt(first, second), print(value, first, second) ?? "").map(([at, part]) =>
        recordOf(first, at, part),
      ),
  };
}

function joinParts(values: Values, key: string): string | undefined {
  let joined = "";
  for (let i = 0; values.has(`${key}.${i}`); i++) joined += values.get(`${key}.${i}`);
  return joined || undefined;
}

/**
 * Splits a long document, and returns the parts that differ from the stored ones. Null removes a part that is no longer needed.
 */
function changedParts(values: Values, key: string, printed: string): [key: string, part: string | null][] {
  // Surrogates are escaped, so that no part ends within a pair.
  const escaped = printed.replace(/[\ud800-\udfff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16)}`);
  const parts: [string, string | null][] = [];
  for (let i = 0; i * PART_LENGTH < escaped.length || values.has(`${key}.${i}`); i++) {
    const part = escaped.slice(i * PART_LENGTH, (i + 1) * PART_LENGTH) || null;
    if (part !== values.get(`${key}.${i}`)) parts.push([`${key}.${i}`, part]);
  }
  return parts;
}

function utf8Length(printed: string): number {
  let bytes = 0;
  for (const character of printed) {
    const code = character.codePointAt(0)!;
    if (code < 0x80) bytes += 1;
    else if (code < 0x800) bytes += 2;
    else bytes += code < 0x10000 ? 3 : 4;
  }
  return bytes;
}
