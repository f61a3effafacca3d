// The form in which tools/generate/manual/test-cluster.ts describes the testkit's interface (libs/testing/testkit/src/api.ts).

type JsonType = "string" | "integer" | "boolean" | "null" | "array" | "object";

/** The part of JSON Schema that the generator uses. */
export interface Schema {
  readonly description?: string;
  readonly type?: JsonType | readonly JsonType[];
  readonly anyOf?: readonly Schema[];
  readonly enum?: readonly string[];
  readonly pattern?: string;
  readonly contentEncoding?: "base64";
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | false;
}

/** A method's parameter is one field of the request, or an object of options that consists of several fields. */
export type Parameter = { readonly field: string } | { readonly options: readonly string[] };

export interface Operation {
  readonly name: string;
  readonly description: string;
  readonly parameters: readonly Parameter[];
  readonly request: Schema;
  /** Undefined if the method returns nothing. */
  readonly response?: Schema;
}

export interface Definition {
  /** The options of `startCluster`. */
  readonly options: Schema;
  /** The properties of a cluster. */
  readonly properties: Schema;
  readonly clusterMethods: readonly Operation[];
  readonly faultMethods: readonly Operation[];
}

/** JSON has no Infinity, so a number that may be infinite also takes this text. */
export const INFINITY_PATTERN = "^Infinity$";

export function typesOf({ type = [], anyOf = [] }: Schema): JsonType[] {
  return [type, ...anyOf.map(typesOf)].flat();
}
