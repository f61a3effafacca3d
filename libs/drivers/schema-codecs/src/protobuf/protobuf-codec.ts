import {
  create,
  createFileRegistry,
  type DescFile,
  type DescMessage,
  fromBinary,
  fromJson,
  type Registry,
  toBinary,
} from "@bufbuild/protobuf";
import { nestedTypes } from "@bufbuild/protobuf/reflect";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { fileDescriptorsOf } from "@moldau/protobuf";
import type { Codec, CompiledSchema, Form, SchemaSource } from "../codec";
import { blaming, CodecError } from "../codec-error";
import { checkMessage } from "./check-message";
import { checkedJson } from "./checked-json";
import { messageOf } from "./message-of";
import { wholeJson } from "./whole-json";

export class ProtobufSchema implements CompiledSchema {
  readonly hasMessages = true;
  readonly file: DescFile;
  private readonly registry: Registry;
  private readonly codecs = new Map<DescMessage, Codec>();

  constructor({ schema, references = [] }: SchemaSource) {
    const files = fileDescriptorsOf(schema, references);
    const registry = createFileRegistry(create(FileDescriptorSetSchema, { file: files }));
    for (const type of registry) if (type.kind === "message") separateNames(type);
    this.registry = registry;
    this.file = registry.getFile(files.at(-1)!.name)!;
  }

  codec(which: string | readonly number[] = [0]): Codec {
    const message = typeof which === "string" ? this.named(which) : this.at(which);
    if (!this.codecs.has(message)) this.codecs.set(message, new MessageCodec(message, this.registry));
    return this.codecs.get(message)!;
  }

  private named(name: string): DescMessage {
    const all = [...nestedTypes(this.file)].filter((type) => type.kind === "message");
    const found = all.find((each) => each.typeName === name) ?? all.find((each) => each.typeName.endsWith(`.${name}`));
    if (found) return found;
    const names = all.map(({ typeName }) => typeName).join(", ");
    throw new CodecError("schema", `the schema has no message ${name}; it has ${names || "none"}`);
  }

  private at(path: readonly number[]): DescMessage {
    let message: DescMessage | undefined;
    for (const index of path) {
      const proto = (message?.proto.nestedType ?? this.file.proto.messageType)[index];
      message = (message?.nestedMessages ?? this.file.messages).find((each) => each.proto === proto);
      if (message === undefined) break;
    }
    if (message) return message;
    throw new CodecError("data", `the schema has no message at the path [${path.join(", ")}]`);
  }
}

class MessageCodec implements Codec {
  readonly name: string;
  readonly path: readonly number[];

  constructor(
    private readonly message: DescMessage,
    /** Knows the types inside `Any`, and extensions. */
    private readonly registry: Registry,
  ) {
    this.name = message.typeName;
    this.path = pathOf(message);
  }

  encode(value: unknown, form: Form = "value"): Uint8Array {
    const { message, registry } = this;
    return blaming("data", () =>
      toBinary(
        message,
        form === "value"
          ? messageOf(message, value)
          : fromJson(message, checkedJson(message, value, registry), { registry }),
      ),
    );
  }

  decode(payload: Uint8Array, form: Form = "value", reader?: Codec): unknown {
    const { registry } = reader instanceof MessageCodec ? reader : this;
    const message = registry.getMessage(this.name);
    if (message === undefined) throw new CodecError("data", `the reader's schema has no message ${this.name}`);
    return blaming("data", () => {
      checkMessage(message, payload, this.message);
      // Fields of bytes are views, and the value may outlive the payload.
      if (form === "value") return fromBinary(message, Uint8Array.from(payload));
      return wholeJson(message, payload, { registry, keepsUnknown: registry === this.registry });
    });
  }

  check(payload: Uint8Array): void {
    blaming("data", () => checkMessage(this.message, payload));
  }
}

/**
 * A map's entry message counts if the schema's text declares it, as a text printed from a descriptor does. The entries of `map<K, V>`
 * come last in our descriptors, so they shift nothing. Source: ProtobufSchema.toMessageIndexes.
 */
function pathOf({ parent, file, proto }: DescMessage): number[] {
  return parent ? [...pathOf(parent), parent.proto.nestedType.indexOf(proto)] : [file.proto.messageType.indexOf(proto)];
}

/** `user_id` and `userId` would share one property and overwrite each other. Such fields keep their names from the schema. */
function separateNames({ members, oneofs, fields }: DescMessage): void {
  const separate = <Key extends string>(all: readonly (Record<Key, string> & { name: string })[], key: Key) => {
    const counts = new Map<string, number>();
    for (const each of all) counts.set(each[key], (counts.get(each[key]) ?? 0) + 1);
    for (const each of all) if (counts.get(each[key])! > 1) Object.assign(each, { [key]: each.name });
  };
  separate(members, "localName");
  for (const oneof of oneofs) separate(oneof.fields, "localName");
  separate(fields, "jsonName");
}
