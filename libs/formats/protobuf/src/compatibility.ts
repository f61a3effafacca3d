import { BACKWARD, Budget, firstOf, type Incompatibility, listed, type Sides } from "@moldau/schema-language";
import { isMapEntry, withMapRestored } from "./maps";
import { fieldIndex, folded } from "./options";
import {
  cached,
  type Field,
  fieldsOf,
  type Message,
  messagesIn,
  type Oneof,
  type ProtoFile,
  scalars,
  type Type,
  type TypeName,
} from "./proto-file";

type Finding = Incompatibility<
  | "PACKAGE_CHANGED"
  | "MESSAGE_REMOVED"
  | "FIELD_KIND_CHANGED"
  | "FIELD_SCALAR_KIND_CHANGED"
  | "FIELD_NAMED_TYPE_CHANGED"
  | "FIELD_NUMERIC_LABEL_CHANGED"
  | "FIELD_NO_LONGER_REPEATED"
  | "REQUIRED_FIELD_ADDED"
  | "REQUIRED_FIELD_REMOVED"
  | "ONEOF_FIELD_REMOVED"
  | "MULTIPLE_FIELDS_MOVED_TO_ONEOF"
  | "FIELD_MOVED_TO_EXISTING_ONEOF"
>;

/** What keeps `reader` from reading the data of `writer`. Messages are paired by name, fields by number. */
export function incompatibilities(reader: ProtoFile, writer: ProtoFile, sides = BACKWARD): Finding[] {
  return new Comparison(reader, writer, sides).run();
}

/** Types that read each other's bytes. */
const families = [
  ["int32", "int64", "uint32", "uint64", "bool", "an enum"],
  ["sint32", "sint64"],
  ["fixed32", "sfixed32"],
  ["fixed64", "sfixed64"],
  ["string", "bytes"],
  ["float"],
  ["double"],
];

/** A field, with the properties that follow from its message and file. */
interface Member extends Field {
  readonly oneof: Oneof | undefined;
  readonly isRequired: boolean;
  readonly isDelimited: boolean;
}

/** The files that define the two compared messages. */
type Files = Record<keyof Sides, ProtoFile>;

class Comparison {
  private readonly budget = new Budget("comparing the schemas");
  /** Imported messages refer to themselves: a pair that is being compared counts as compatible. */
  private readonly imported = new Map<Type, Map<Type, Finding[]>>();

  constructor(
    private readonly reader: ProtoFile,
    private readonly writer: ProtoFile,
    private readonly sides: Sides,
  ) {}

  run(): Finding[] {
    const { reader, writer } = this;
    const found = this.nested(reader, writer, "#", { reader, writer });
    if (reader.package === writer.package) return firstOf(found);
    const message = `the package ${this.differs(reader.package || "absent", writer.package || "absent")}; keep it, or use another subject`;
    return firstOf([{ kind: "PACKAGE_CHANGED", path: "#/", message }, ...found]);
  }

  /** Compares each message that the writer has in this scope with the reader's message of the same name. */
  private nested(reader: ProtoFile | Message, writer: ProtoFile | Message, outer: string, files: Files): Finding[] {
    const known = new Map(messagesIn(reader).map((message) => [message.name, message]));
    const declared = new Set(writer.messages);
    this.budget.spend(known.size + declared.size);
    return messagesIn(writer).flatMap((written): Finding[] => {
      if (isMapEntry(written)) return [];
      const path = `${outer}/${written.name}`;
      const read = known.get(written.name);
      if (read !== undefined) return this.messages(read, written, path, files);
      const message = `message ${written.name} is missing in ${this.sides.reader}; a record can be of any message of ${this.sides.writer}, so each has to be there, even if empty`;
      return declared.has(written) ? [{ kind: "MESSAGE_REMOVED", path, message }] : [];
    });
  }

  private messages(reader: Message, writer: Message, path: string, files: Files): Finding[] {
    const read = membersOf(reader, files.reader);
    const written = membersOf(writer, files.writer);
    this.budget.spend(read.size + written.size + reader.oneofs.length + writer.oneofs.length);
    const names = new Set(reader.oneofs.map(({ name }) => name));
    const keptOneofs = new Set(
      writer.oneofs.filter(
        ({ name, fields }) => names.has(name) || fields.some(({ number }) => fieldIndex(reader).has(number)),
      ),
    );
    const ofField = (number: number): Finding[] => {
      const [inReader, inWriter] = [read.get(number), written.get(number)];
      const field = (inReader ?? inWriter)!;
      const at = field.oneof ? `${path}/${field.oneof.name}/${number}` : `${path}/${number}`;
      if (inReader && inWriter) return this.fields(inReader, inWriter, at);
      const missing = `field ${field.name} is missing in ${inReader ? this.sides.writer : this.sides.reader}`;
      if (field.isRequired) {
        const message = `the required ${missing}; only optional and repeated fields can be added or removed`;
        return [{ kind: inReader ? "REQUIRED_FIELD_ADDED" : "REQUIRED_FIELD_REMOVED", path: at, message }];
      }
      if (field.oneof === undefined || !keptOneofs.has(field.oneof)) return [];
      const message = `${missing}, which would take oneof ${field.oneof.name} for unset; the members have to stay, but can be marked as deprecated`;
      return [{ kind: "ONEOF_FIELD_REMOVED", path: at, message }];
    };
    return this.budget.inside(() =>
      firstOf([
        ...reader.oneofs.flatMap((oneof) => this.fieldsMovedIntoOneof(oneof, written, `${path}/${oneof.name}`)),
        ...[...new Set([...written.keys(), ...read.keys()])].flatMap(ofField),
        ...this.nested(reader, writer, path, files),
      ]),
    );
  }

  /** A oneof keeps only the last of the fields that were written together. */
  private fieldsMovedIntoOneof(oneof: Oneof, written: ReadonlyMap<number, Member>, path: string): Finding[] {
    const members = oneof.fields.flatMap(({ number }) => written.get(number) ?? []);
    if (new Set(members.map((member) => member.oneof ?? member)).size < 2) return [];
    const kind =
      members.filter((member) => !member.oneof).length > 1
        ? "MULTIPLE_FIELDS_MOVED_TO_ONEOF"
        : "FIELD_MOVED_TO_EXISTING_ONEOF";
    const message =
      `oneof ${oneof.name} of ${this.sides.reader} keeps only one of ${listed(members.map(({ name }) => name))}, but ${this.sides.writer} can set several; ` +
      "only a single field can move, and only into a new oneof";
    return [{ kind, path, message }];
  }

  /** Compares two fields with the same number. */
  private fields(reader: Member, writer: Member, path: string): Finding[] {
    const changed = (kind: Finding["kind"], rule: string): Finding[] => {
      const message = `field ${reader.name} ${this.differs(typeText(reader), typeText(writer))}; ${rule}, so add a field with a new number`;
      return [{ kind, path, message }];
    };
    const scalarChanged = (family: string[]) =>
      changed("FIELD_SCALAR_KIND_CHANGED", `what is written can be read only as ${family.join(", ")}`);
    if (kindOf(reader) !== kindOf(writer))
      return changed("FIELD_KIND_CHANGED", `${kindOf(writer)} cannot be read as ${kindOf(reader)}`);
    if (familyNamed(reader.mapKey) !== familyNamed(writer.mapKey)) return scalarChanged(familyNamed(writer.mapKey)!);
    const family = familyOf(writer.type);
    if (family !== undefined) {
      if (family !== familyOf(reader.type)) return scalarChanged(family);
      const isRelabelled = reader.label && writer.label && reader.label !== writer.label;
      if (isRelabelled && !family.includes("string"))
        return changed("FIELD_NUMERIC_LABEL_CHANGED", "only strings, bytes and messages can change their label");
    }
    if (writer.label === "repeated" && reader.label !== "repeated")
      return changed("FIELD_NO_LONGER_REPEATED", "a single field loses the values of a list");
    if (family !== undefined) return [];
    if (localName(reader.type) !== localName(writer.type))
      return changed("FIELD_NAMED_TYPE_CHANGED", "a field keeps its type of message");
    const found = this.importedMessages(reader.type, writer.type);
    if (found.length === 0) return [];
    const message = `field ${reader.name} has the imported type ${reader.type.name}, which has changed; refer to a compatible version`;
    return [...found, { kind: "FIELD_NAMED_TYPE_CHANGED", path, message }];
  }

  private importedMessages(type: TypeName, { target: writer }: TypeName): Finding[] {
    const reader = type.target;
    if (!reader || !writer || reader === writer) return [];
    // The messages of the two compared files are already paired by name in `nested`.
    if (reader.file === this.reader && writer.file === this.writer) return [];
    const known = this.imported.get(reader) ?? new Map<Type, Finding[]>();
    if (!known.has(writer)) {
      this.imported.set(reader, known.set(writer, []));
      const path = `#/${localName(type).replaceAll(".", "/")}`;
      known.set(
        writer,
        this.messages(reader.message!, writer.message!, path, { reader: reader.file, writer: writer.file }),
      );
    }
    this.budget.spend(known.get(writer)!.length);
    return known.get(writer)!;
  }

  private differs(reader: string, writer: string): string {
    return `is ${reader} in ${this.sides.reader} and ${writer} in ${this.sides.writer}`;
  }
}

/** The features that a file or a field of an edition sets. */
const featuresOf = cached(({ options }: ProtoFile | Field) => {
  const entries = options
    .map(folded)
    .flatMap(({ key, value }) => (key.name === "features" && value.kind === "message" ? value.entries : []));
  return new Map(entries.map(({ key, value }) => [key.name, "text" in value ? value.text : undefined]));
});

function membersOf(message: Message, file: ProtoFile): Map<number, Member> {
  const oneofs = new Map(message.oneofs.flatMap((oneof) => oneof.fields.map((field) => [field, oneof])));
  const member = (field: Field): Member => {
    const feature = (name: string) => file.edition && (featuresOf(field).get(name) ?? featuresOf(file).get(name));
    return {
      oneof: oneofs.get(field),
      isRequired: field.label === "required" || feature("field_presence") === "LEGACY_REQUIRED",
      isDelimited: field.group !== undefined || feature("message_encoding") === "DELIMITED",
      ...withMapRestored(field),
    };
  };
  return new Map(fieldsOf(message).map((field) => [field.number, member(field)]));
}

const familyNamed = (name = "") => families.find((family) => family.includes(name));
const familyOf = ({ name, target }: TypeName) => familyNamed(target?.enum ? "an enum" : name);

function kindOf({ type, mapKey, isDelimited }: Member): string {
  const kind = scalars.has(type.name) || type.target?.enum ? "scalar" : "message";
  if (mapKey !== undefined) return `a map of ${kind}s`;
  return kind === "message" && isDelimited ? "a group" : `a ${kind}`;
}

function typeText({ label, type, mapKey }: Field): string {
  return mapKey === undefined ? `${label ?? ""} ${type.name}`.trim() : `map<${mapKey}, ${type.name}>`;
}

/** Returns the name without the package. */
function localName({ name, target }: TypeName): string {
  return target?.fullName.slice(target.file.package.length).replace(/^\./, "") ?? name;
}
