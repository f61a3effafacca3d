import { type DescFile, type DescMessage, fromBinary, fromJson, type Registry, toBinary } from "@bufbuild/protobuf";
import { nestedTypes, reflect } from "@bufbuild/protobuf/reflect";
import { fileDescriptorsOf } from "@moldau/protobuf";
import type { Codec, CompiledSchema, Form, MessageHints, SchemaSource } from "../codec";
import { blaming, CodecError } from "../codec-error";
import { checkMessage } from "./check-message";
import { checkedJson } from "./checked-json";
import { messageAt, messageOfRecord } from "./message-indexes";
import { messageOf } from "./message-of";
import { restoreTypeUrls } from "./type-urls";
import { usableRegistry } from "./usable-registry";
import { wholeJson } from "./whole-json";

/**
 * A compiled .proto file, with one codec for each of its messages. A message is selected by its name or by its path, which
 * is its index at each level of nesting. The default, [0], is the first message of the file.
 */
export class ProtobufSchema implements CompiledSchema {
  readonly hasMessages = true;
  readonly file: DescFile;
  private readonly registry: Registry;
  private readonly codecs = new Map<DescMessage, Codec>();

  constructor({ schema, references = [] }: SchemaSource) {
    const files = fileDescriptorsOf(schema, references);
    const registry = usableRegistry(files);
    this.registry = registry;
    this.file = registry.getFile(files.at(-1)!.name)!;
  }

  codec(which: string | readonly number[] = [0]): Codec {
    return this.codecOf(
      typeof which === "string" ? this.named(which) : messageAt(this.file, which, "with-map-entries"),
    );
  }

  codecOfRecord(path: readonly number[], payload: Uint8Array, hints: MessageHints = {}): Codec {
    return this.codecOf(messageOfRecord(this.file, { path, payload }, hints));
  }

  private codecOf(message: DescMessage): Codec {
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
}

/** The descriptor of a Protobuf codec's message; undefined for other codecs. */
export function descriptorOf(codec: Codec): DescMessage | undefined {
  return codec instanceof MessageCodec ? codec.message : undefined;
}

/**
 * Encodes and decodes one message type. The form `value` is a message of @bufbuild/protobuf, and the other forms are
 * Protobuf's JSON. `blaming("data", …)` turns any error into a `CodecError`.
 */
class MessageCodec implements Codec {
  readonly name: string;
  readonly path: readonly number[];

  constructor(
    readonly message: DescMessage,
    /** Knows the types inside `Any`, and extensions. */
    private readonly registry: Registry,
  ) {
    this.name = message.typeName;
    this.path = pathOf(message);
  }

  encode(value: unknown, form: Form = "value"): Uint8Array {
    const { message, registry } = this;
    return blaming("data", () => {
      if (form === "value") return toBinary(message, messageOf(message, value));
      const json = checkedJson(message, value, registry);
      const made = fromJson(message, json, { registry });
      restoreTypeUrls(reflect(message, made, false), json, registry);
      return toBinary(message, made);
    });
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
 * Returns the indexes by which a record names a message. A map's entry message is counted if the schema's text declares it.
 * The implicit entries of `map<K, V>` come last in our descriptors, so they shift no index.
 * Source: ProtobufSchema.toMessageIndexes.
 */
function pathOf({ parent, file, proto }: DescMessage): number[] {
  return parent ? [...pathOf(parent), parent.proto.nestedType.indexOf(proto)] : [file.proto.messageType.indexOf(proto)];
}
