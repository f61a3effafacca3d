// The Connect schema of a Protobuf message, with the conversion of its values. As in Confluent's converter, all fields are optional.
import type { DescField, DescMessage, DescOneof } from "@bufbuild/protobuf";
import type { ReflectMessage } from "@bufbuild/protobuf/reflect";
import { type Schema, Schemas, setField, type Struct, type Value } from "@moldau/connect";
import { Mismatch, RecursiveSchema } from "../checks";
import { annotated, isBox } from "./exact-schemas";
import { primitiveBinding, scalarBindingOf, timeReaderOf } from "./scalar-bindings";
import { DEFAULT_NAME, type ProtobufOptions } from "./to-protobuf-schema";

/**
 * A Connect schema, and the conversion to it. The type of `datum` depends on the Protobuf field, so it is declared as `never`,
 * which lets each reader declare its own.
 */
export interface Reader {
  readonly schema: Schema;
  read(this: void, datum: never): Value;
}

interface Member {
  readonly name: string;
  readonly schema: Schema;
  read(this: void, message: ReflectMessage): Value;
}

export const UNION = "io.confluent.connect.protobuf.Union";
/** The field cannot tell its zero value from an absent one. */
const IMPLICIT_PRESENCE = 2;

/** Whether the message is an entry of a map whose keys or values Protobuf's own maps cannot hold. */
export function isEntry({ name, fields }: DescMessage): boolean {
  return name.endsWith("Entry") && fields.map((field) => field.name).join() === "key,value";
}

export class MessageReaders {
  /** The readers by message. An entry is undefined while its reader is being built, which reveals recursion. */
  private readonly known = new Map<DescMessage, Reader | undefined>();

  constructor(private readonly options: ProtobufOptions) {}

  /** @throws RecursiveSchema */
  of(message: DescMessage): Reader {
    if (!this.known.has(message)) {
      this.known.set(message, undefined);
      const members = (this.options.flattensUnions ? message.fields : message.members).map((member) =>
        member.kind === "oneof" ? this.ofOneof(member) : this.ofField(member),
      );
      const name = message.name.startsWith(DEFAULT_NAME) ? undefined : message.name;
      this.known.set(message, isBox(message) ? members[0] : structOf(members, name));
    }
    const reader = this.known.get(message);
    if (reader === undefined) throw new RecursiveSchema();
    return reader;
  }

  private ofOneof(oneof: DescOneof): Member {
    const name = `${oneof.name}_${oneof.parent.oneofs.indexOf(oneof)}`;
    const { schema, read } = structOf(
      oneof.fields.map((field) => this.ofField(field)),
      `${UNION}.${name}`,
    );
    return {
      name,
      schema: { ...schema, optional: true },
      read: (message) => (message.oneofCase(oneof) ? read(message) : null),
    };
  }

  private ofField(field: DescField): Member {
    const { schema, read } = this.valuesOf(field);
    const isSingle = field.fieldKind !== "list" && field.fieldKind !== "map";
    const canBeAbsent = isSingle && (field.fieldKind === "message" || Number(field.presence) !== IMPLICIT_PRESENCE);
    return {
      name: field.name,
      schema: annotated({ ...schema, optional: true }, field),
      read: (message) => (canBeAbsent && !message.isSet(field) ? null : read(message.get(field) as never)),
    };
  }

  private valuesOf(field: DescField): Reader {
    const { schema, read } = timeReaderOf(field, this.options) ?? scalarBindingOf(field) ?? this.of(field.message!);
    if (field.fieldKind === "map") {
      const key = primitiveBinding(field.mapKey);
      return {
        schema: Schemas.map(key.schema, schema),
        read: (map: Iterable<[never, never]>) =>
          new Map(Array.from(map, (entry) => [key.read(entry[0]), read(entry[1])])),
      };
    }
    if (field.fieldKind !== "list") return { schema, read };
    const items = (list: Iterable<never>) => Array.from(list, read);
    if (!field.message || !isEntry(field.message) || schema.type !== "struct")
      return { schema: Schemas.array(schema), read: items };
    return {
      // Keys that are not optional keep a map an object in JSON.
      schema: Schemas.map({ ...schema.fields[0]!.schema, optional: false }, schema.fields[1]!.schema),
      read: (list: Iterable<never>) => new Map((items(list) as Struct[]).map(({ key, value }) => [key!, value!])),
    };
  }
}

function structOf(members: readonly Member[], structName: string | undefined) {
  return {
    schema: Schemas.struct(
      members.map(({ name, schema }) => ({ name, schema })),
      structName ? { name: structName } : {},
    ),
    read: (message: ReflectMessage): Struct => {
      const struct: Record<string, Value> = {};
      for (const member of members) {
        try {
          setField(struct, member.name, member.read(message));
        } catch (error) {
          throw Mismatch.inField(member.name, error);
        }
      }
      return struct;
    },
  };
}
