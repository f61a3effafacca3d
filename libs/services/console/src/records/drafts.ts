// Converts between a record's bytes and the texts that a user edits.
import { isUtf8 } from "node:buffer";
import type { IncomingRecord, SerdeContext } from "@moldau/client";
import type { Draft, RecordDraft } from "@moldau/console-api";
import { compileSchema, readFrame } from "@moldau/schema-codecs";
import { CodecError, namesSchema, parseJson, printJson, type RegistryClient, writerFor } from "@moldau/serdes";
import { HttpError } from "@moldau/services-kit";
import { bufferOf, parses } from "./formats";

/** In hexadecimal, such a record still fits into a request. */
const RECORD_BYTES_MAX = 1_500_000;
export const DRAFT_HEADERS_MAX = 1_000;

interface Part extends SerdeContext {
  /** The part's name for error messages, such as "the key". */
  title: string;
  registry: RegistryClient | undefined;
}

/** Converts a record to editable text, from which `bytesOf` restores each part. @throws HttpError if the record is too large */
export async function draftOf(record: IncomingRecord, registry: RegistryClient | undefined): Promise<RecordDraft> {
  const { topic, key, value, headers } = record;
  const sizeBytes = [key, value, ...headers.flatMap((header) => [header.name, header.value])].reduce(
    (sum, part) => sum + (part?.length ?? 0),
    0,
  );
  if (sizeBytes > RECORD_BYTES_MAX || headers.length > DRAFT_HEADERS_MAX)
    throw new HttpError(413, "this record is too large to edit in the console");
  const partOf = async (bytes: Uint8Array | null, isKey: boolean): Promise<Draft> => {
    const part = { topic, isKey, registry, title: "the record" };
    const hasSchema = bytes !== null && namesSchema(bytes, part);
    return (hasSchema ? await schemaDraftOf(bytes, part).catch(() => undefined) : undefined) ?? plainDraftOf(bytes);
  };
  return {
    key: await partOf(key, true),
    value: await partOf(value, false),
    headers: headers.map((header) => ({ name: header.name, value: plainDraftOf(header.value) })),
  };
}

/** Uses hexadecimal for carriage returns and control characters too, because a text field changes or hides them. */
function plainDraftOf(bytes: Uint8Array | null): Draft {
  if (bytes === null) return { format: "null", text: "" };
  const buffer = bufferOf(bytes);
  const text = buffer.toString();
  if (!isUtf8(buffer) || /[\0-\x08\x0b-\x1f]/.test(text))
    return { format: "hex", text: buffer.toString("hex").replace(/..(?=.)/g, "$& ") };
  return { format: /^\s*[[{]/.test(text) && parses(text) ? "json" : "text", text };
}

/**
 * Another serializer may write the same data differently, such as Protobuf fields in another order. That is accepted
 * for a value, but not for a key, whose bytes select the partition and identify the record in compaction.
 */
async function schemaDraftOf(bytes: Uint8Array, part: Part): Promise<Draft | undefined> {
  const { registry, topic, isKey } = part;
  const { schemaId, open } = readFrame(bytes, part);
  if (registry === undefined || schemaId.id === undefined) return undefined;
  const { subject } = await writerFor(registry, { id: schemaId.id }, { topic, isKey });
  const schema = await registry.schema(schemaId, subject).catch(() => registry.schema(schemaId));
  const { codec, payload } = open(compileSchema(await registry.withReferences(schema, subject)));
  const draft: Draft = {
    format: "schema",
    text: printJson(codec.decode(payload, "json"), 2),
    schemaId: schemaId.id,
    message: codec.path && codec.name,
  };
  const again = await bytesOf(draft, part);
  return !isKey || Buffer.compare(again!, bytes) === 0 ? draft : undefined;
}

/** Rejects with 400 if the text does not fit its format. */
export async function bytesOf(draft: Draft, { title, registry, topic, isKey }: Part): Promise<Uint8Array | null> {
  const { text } = draft;
  const invalid = (reason: string) => new HttpError(400, `${title} ${reason}`);
  const parsed = (parse: (text: string) => unknown): unknown => {
    try {
      return parse(text);
    } catch (error) {
      throw invalid(`is not JSON: ${(error as Error).message}`);
    }
  };
  if (/\p{Surrogate}/u.test(text)) throw invalid("contains half of a surrogate pair, which UTF-8 cannot represent");
  switch (draft.format) {
    case "null":
      return null;
    case "text":
      return Buffer.from(text);
    case "json":
      parsed(JSON.parse);
      return Buffer.from(text);
    case "hex": {
      const digits = text.replace(/\s/g, "").replace(/^0x/i, "");
      if (digits.length % 2 === 1 || /[^\da-f]/i.test(digits))
        throw invalid("is not hexadecimal; write two digits for each byte, such as 00 ff");
      return Buffer.from(digits, "hex");
    }
    case "schema": {
      if (registry === undefined) throw invalid("needs a schema registry: set moldau.console.schema.registry.url");
      const { schemaId: id, subject, message } = draft;
      const writer = await writerFor(registry, { id, subject, message }, { topic, isKey });
      try {
        return writer.encode(parsed(parseJson), "json");
      } catch (error) {
        throw error instanceof CodecError ? invalid(`does not fit its schema: ${error.message}`) : error;
      }
    }
  }
}
