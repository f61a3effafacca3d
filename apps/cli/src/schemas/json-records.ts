// `produce --schema` and `consume --schema`: keys and values are plain JSON at the terminal, and in their schema's format in the topic.
import { KafkaError } from "@moldau/base";
import type { IncomingRecord, OutgoingRecord } from "@moldau/client";
import { CliError, describeError, isRegistryError, registryOf, type Session, usageError } from "@moldau/admin-kit";
import { readSchemaFile, versionIn } from "./schema-file";

export interface SchemaFlags {
  /** A version or a file; true for the latest version. */
  schema?: string | true;
  keySchema?: string | true;
  subject?: string;
  message?: string;
  registry?: string;
}

const SUBJECT_NOT_FOUND = 40401;
const utf8 = new TextDecoder("utf-8", { fatal: true });

function partsOf({ schema, keySchema }: SchemaFlags): ("key" | "value")[] {
  return [...(keySchema ? (["key"] as const) : []), ...(schema ? (["value"] as const) : [])];
}

/** Returns undefined without a schema. The function throws INVALID_RECORD for a record that does not fit. */
export async function jsonEncoder(
  session: Session,
  topic: string,
  flags: SchemaFlags,
): Promise<((record: OutgoingRecord) => OutgoingRecord) | undefined> {
  if (!flags.schema && (flags.subject ?? flags.message)) throw usageError("--subject and --message need --schema");
  if (partsOf(flags).length === 0) return undefined;
  const [{ parseJson, writerFor }, { KafkaClientError }] = await Promise.all([
    import("@moldau/serdes"),
    import("@moldau/client"),
  ]);
  const registry = await registryOf(session, flags);
  const writerOf = async (part: "key" | "value") => {
    const { schema: word, subject, message } = part === "key" ? ({ schema: flags.keySchema } as SchemaFlags) : flags;
    const version = word === true ? "latest" : versionIn(word!);
    const schema =
      version === undefined ? await readSchemaFile(session.terminal, registry, word as string, {}) : undefined;
    try {
      return [
        part,
        await writerFor(registry, { schema, version, subject, message }, { topic, isKey: part === "key" }),
      ] as const;
    } catch (error) {
      if (!isRegistryError(error) || error.code !== SUBJECT_NOT_FOUND) throw error;
      const name = subject ?? `${topic}-${part}`;
      throw new CliError(`there is no subject ${name}; create it with moldau schema register ${name} FILE`);
    }
  };
  const writers = await Promise.all(partsOf(flags).map(writerOf)).finally(() => registry.close());
  return (record) => {
    const encoded = { ...record };
    for (const [part, writer] of writers) {
      const text = record[part];
      try {
        if (text instanceof Uint8Array) encoded[part] = writer.encode(parseJson(utf8.decode(text)), "json");
      } catch (error) {
        const fault = (error as Error).name === "CodecError" ? `does not fit ${writer.subject}` : "is not JSON";
        throw new KafkaClientError(`the ${part} ${fault}: ${(error as Error).message}`, KafkaError.INVALID_RECORD);
      }
    }
    return encoded;
  };
}

/** Returns undefined without a schema. A record that cannot be read stays as it is, with a note and exit status 1. */
export async function jsonDecoder(
  session: Session,
  flags: SchemaFlags,
): Promise<((records: readonly IncomingRecord[]) => Promise<IncomingRecord[]>) | undefined> {
  const parts = partsOf(flags);
  if (parts.length === 0) return undefined;
  const { printJson, readRecord } = await import("@moldau/serdes");
  const registry = await registryOf(session, flags);
  const decode = async (record: IncomingRecord, part: "key" | "value") => {
    const { topic, partition, offset, headers, [part]: bytes } = record;
    if (bytes === null) return null;
    try {
      const { value } = await readRecord(registry, bytes, {
        topic,
        headers,
        isKey: part === "key",
        form: "json",
      });
      return Buffer.from(printJson(value));
    } catch (error) {
      if (isRegistryError(error) && error.status !== 404) throw error;
      session.exitCode = 1;
      await session.terminal.notes.write(
        `moldau: ${topic}-${partition} at offset ${offset}: ${describeError(error)}\n`,
      );
      return bytes;
    }
  };
  return async (records) => {
    const decoded = records.map((record) => ({ ...record }));
    for (const record of decoded) for (const part of parts) record[part] = await decode(record, part);
    return decoded;
  };
}
