// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import { type Draft, versionError } from "../message";
import type { Reader, TaggedField } from "../reader";
import type { Writer } from "../writer";

export interface UnregisterControllerRequest {
  controllerId: number;
  unknownTags?: TaggedField[];
}

export function readUnregisterControllerRequest(reader: Reader, version: number): UnregisterControllerRequest {
  reader.what = "UnregisterControllerRequest";
  if (version !== 0) throw versionError("UnregisterControllerRequest", version);
  const controllerId: number = reader.int32();
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: UnregisterControllerRequest = {
    controllerId,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeUnregisterControllerRequest(writer: Writer, message: Draft<UnregisterControllerRequest>, version: number): void {
  if (version !== 0) throw versionError("UnregisterControllerRequest", version);
  const controllerId = message.controllerId;
  writer.int32(controllerId ?? 0);
  writer.unknownTags(message.unknownTags);
}

export interface UnregisterControllerResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: TaggedField[];
}

export function readUnregisterControllerResponse(reader: Reader, version: number): UnregisterControllerResponse {
  reader.what = "UnregisterControllerResponse";
  if (version !== 0) throw versionError("UnregisterControllerResponse", version);
  const throttleTimeMs: number = reader.int32();
  const errorCode: number = reader.errorCode();
  const errorMessage: string | null = reader.compactNullableString();
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: UnregisterControllerResponse = {
    throttleTimeMs,
    errorCode,
    errorMessage,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeUnregisterControllerResponse(writer: Writer, message: Draft<UnregisterControllerResponse>, version: number): void {
  if (version !== 0) throw versionError("UnregisterControllerResponse", version);
  const throttleTimeMs = message.throttleTimeMs;
  writer.int32(throttleTimeMs ?? 0);
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const errorMessage = message.errorMessage;
  writer.compactNullableString(errorMessage === undefined ? "" : errorMessage);
  writer.unknownTags(message.unknownTags);
}

