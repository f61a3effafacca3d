import { isUtf8 } from "node:buffer";
import { PostgresError } from "../errors";

/** Reads the fields of a client's message, or of a binary value. Each method throws a `PostgresError` if too few bytes remain. */
export class Fields {
  private offset = 0;

  constructor(private readonly body: Buffer) {}

  bytes(length: number): Buffer {
    if (length < 0 || this.offset + length > this.body.length) throw truncated();
    const start = this.offset;
    this.offset += length;
    return this.body.subarray(start, this.offset);
  }

  character(): string {
    return this.bytes(1).toString("latin1");
  }

  uint16(): number {
    return this.bytes(2).readUInt16BE();
  }

  int32(): number {
    return this.bytes(4).readInt32BE();
  }

  string(): string {
    const text = decodeText(this.bytes(this.body.indexOf(0, this.offset) - this.offset));
    this.offset++;
    return text;
  }

  /** A length and that many bytes. */
  value(): Buffer | null {
    const length = this.int32();
    return length === -1 ? null : this.bytes(length);
  }

  /** A count of 16 bits and that many items. */
  list<T>(item: () => T): T[] {
    return Array.from({ length: this.uint16() }, item);
  }
}

/** @throws PostgresError */
export function decodeText(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  throw new PostgresError(
    "character_not_in_repertoire",
    "The text is not valid UTF-8. Set the client's encoding to UTF8.",
  );
}

function truncated(): PostgresError {
  return new PostgresError("protocol_violation", "A message ends before its last field.");
}
