/** A .proto file as it was written, without comments and layout. `link` fills in what names stand for. */
export interface ProtoFile extends Container {
  syntax?: "proto2" | "proto3";
  edition?: string;
  /** "" for none. */
  package: string;
  imports: Import[];
  services: Service[];
}

export const importKinds = ["", "public", "weak", "option"] as const;

export interface Import {
  path: string;
  kind: (typeof importKinds)[number];
}

/** What files and messages both hold. */
export interface Container {
  options: Option[];
  messages: Message[];
  enums: Enum[];
  extends: Extend[];
}

export interface Declaration {
  name: string;
  /** Offset in the text. */
  at: number;
  options: Option[];
}

export type Visibility = "export" | "local";

export interface Message extends Declaration, Container {
  visibility?: Visibility;
  /** The fields outside of oneofs. */
  fields: Field[];
  oneofs: Oneof[];
  reserved: Reserved[];
  extensionRanges: { ranges: Range[]; options: Option[] }[];
}

export interface Field extends Declaration {
  label?: "optional" | "required" | "repeated";
  /** The field's type, or the type of a map's values. */
  type: TypeName;
  number: number;
  mapKey?: string;
  group?: Message;
}

export interface Oneof extends Declaration {
  fields: Field[];
}

export interface Enum extends Declaration {
  visibility?: Visibility;
  values: (Declaration & { number: number })[];
  reserved: Reserved[];
}

/** `to` is inclusive, and absent for a single number. */
export interface Range {
  from: number;
  to?: number;
}

/** One `reserved` statement. */
export type Reserved = (Range | string)[];

export interface Extend {
  extendee: TypeName;
  fields: Field[];
}

export interface Service extends Declaration {
  methods: Method[];
}

export interface Method extends Declaration {
  request: { type: TypeName; isStream: boolean };
  response: { type: TypeName; isStream: boolean };
}

export interface TypeName {
  name: string;
  at: number;
  /** Absent for scalars, and for names that nothing defines. */
  target?: Type;
}

export interface Definition {
  readonly fullName: string;
  /** The name by which its file is imported. */
  readonly path: string;
  readonly file: ProtoFile;
}

export interface Type extends Definition {
  readonly message?: Message;
  readonly enum?: Enum;
}

export interface Extension extends Definition {
  readonly field: Field;
  readonly extendee: TypeName;
}

/** `(a.b).c = 1` has a path of two keys. */
export interface Option {
  path: [Key, ...Key[]];
  value: Value;
}

export interface Key {
  name: string;
  isExtension: boolean;
  target?: Extension;
}

export interface Entry {
  key: Key;
  value: Value;
}

/** A word is a number, a boolean or the name of an enum's value. */
export type Value =
  | { kind: "string"; text: string }
  | { kind: "word"; text: string }
  | { kind: "list"; items: Value[] }
  | { kind: "message"; entries: Entry[] };

export const FIELD_NUMBER_MAX = 2 ** 29 - 1;
export const INT32_MAX = 2 ** 31 - 1;

/** The maximum nesting depth of messages and of option values. It is protoc's limit for messages. */
export const DEPTH_MAX = 32;

// oxfmt-ignore
const scalarTypes = {
  double: 1, float: 2, int64: 3, uint64: 4, int32: 5, fixed64: 6, fixed32: 7, bool: 8,
  string: 9, bytes: 12, uint32: 13, sfixed32: 15, sfixed64: 16, sint32: 17, sint64: 18,
};

export type Scalar = keyof typeof scalarTypes;

/** The scalar types, with their numbers in descriptors. */
export const scalars: ReadonlyMap<string, number> = new Map(Object.entries(scalarTypes));

export function emptyMessage(name: string, at: number): Message {
  return {
    name,
    at,
    options: [],
    messages: [],
    enums: [],
    extends: [],
    fields: [],
    oneofs: [],
    reserved: [],
    extensionRanges: [],
  };
}

export function fieldsOf(message: Message): Field[] {
  return [...message.fields, ...message.oneofs.flatMap((oneof) => oneof.fields)];
}

/** Groups are messages too. */
export function messagesIn(container: ProtoFile | Message): Message[] {
  const fields = [
    ...("fields" in container ? fieldsOf(container) : []),
    ...container.extends.flatMap((each) => each.fields),
  ];
  return [...container.messages, ...fields.flatMap((field) => field.group ?? [])];
}

export function qualified(scope: string, name: string): string {
  return scope === "" ? name : `${scope}.${name}`;
}

/** The name of the field in JSON, unless an option gives another. */
export function camelCase(name: string): string {
  return name.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}

/** Builds what is looked up in a part of the tree once, however many other parts refer to it. */
export function cached<Part extends object, Result>(build: (part: Part) => Result): (part: Part) => Result {
  const results = new WeakMap<Part, Result>();
  return (part) => {
    if (!results.has(part)) results.set(part, build(part));
    return results.get(part)!;
  };
}
