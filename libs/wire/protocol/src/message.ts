import { ProtocolError } from "./protocol-error";
import type { TaggedField } from "./reader";
import type { ByteSource } from "./writer";

/** The input of a message's writer: missing fields get the schema's default, and byte fields may consist of several pieces. */
export type Draft<T> = T extends Uint8Array
  ? ByteSource
  : T extends readonly (infer E)[]
    ? readonly Draft<E>[]
    : T extends TaggedField
      ? TaggedField
      : T extends object
        ? { [K in keyof T]?: Draft<T[K]> }
        : T;

/** Returns the error for a version that the codec of this message does not support. */
export function versionError(message: string, version: number): ProtocolError {
  return new ProtocolError(`${message} has no version ${version}`);
}

/** Returns the error for a field that has a value but is not in this version, if omitting it would change the meaning. */
export function notInVersion(field: string, version: number): ProtocolError {
  return new ProtocolError(`${field} is not supported in version ${version}`);
}

/** Returns the error for a field that is null although this version requires a value. */
export function nullIn(field: string, version: number): ProtocolError {
  return new ProtocolError(`${field} must not be null in version ${version}`);
}

/** Default of byte fields. */
export const NO_BYTES: Uint8Array = new Uint8Array(0);
