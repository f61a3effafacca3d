// The names that Confluent's AvroData.java uses to represent what Avro or Connect lacks in a schema.
import { type AvroSchema, fullName, isNamed } from "@moldau/avro";

export const NAMESPACE = "io.confluent.connect.avro";
export const DEFAULT_NAME = "ConnectDefault";
export const MAP_ENTRY = "MapEntry";
/** The name of a struct that has a field for each branch of a union. */
export const UNION = `${NAMESPACE}.Union`;
/** The parameter with the name of an enum. Each symbol is a parameter below it. */
export const ENUM = `${NAMESPACE}.Enum`;
export const PRECISION = "connect.decimal.precision";
export const FIXED_SIZE = "connect.fixed.size";
/** Moldau's property of a field whose name is not valid in Avro. */
export const EXACT_NAME = "connect.field.name";

export interface AvroOptions {
  /** `connect.meta.data`: whether properties such as `connect.name` are written. The default is true. */
  readonly hasMetadata?: boolean;
  /** `enhanced.avro.schema.support`: enums are written as enums, and the fields of a union have full names. */
  readonly isEnhanced?: boolean;
  /** `scrub.invalid.names` */
  readonly scrubsNames?: boolean;
  /** `exact.names`: a scrubbed field keeps its name in a property. */
  readonly keepsNames?: boolean;
  /** The opposite of `ignore.default.for.nullables`. The default is true. */
  readonly replacesNull?: boolean;
}

/** Avro and Protobuf have the same rule for names. */
export function isValidName(name: string): boolean {
  return /^[A-Za-z_]\w*$/.test(name);
}

export function scrubbed(name: string): string {
  if (isValidName(name)) return name;
  // As Java's URLEncoder.
  const encoded = new URLSearchParams([["", name]]).toString().slice(1);
  return (/^[A-Za-z]/.test(encoded) ? encoded : `x${encoded}`).replace(/\W/g, "_");
}

/** The field of a union's struct that holds this branch. */
export function memberName(branch: AvroSchema, isEnhanced = false): string {
  if (!isNamed(branch)) return branch.type;
  return isEnhanced ? fullName(branch) : branch.name;
}
