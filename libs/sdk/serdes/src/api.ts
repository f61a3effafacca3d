// The public types of the registry's client.
import type { TlsOptions } from "@moldau/client";

export type RegistryAuth =
  | { username: string; password: string }
  /** A bearer token; called for each request. */
  | { token(): string | Promise<string> }
  /** The whole value of `Authorization`, for services that pass on their caller's. */
  | { header: string };

export interface RegistryOptions {
  /** One or several nodes, also separated by commas. A URL may contain `user:password@`. */
  url: string | readonly string[];
  auth?: RegistryAuth | undefined;
  /** For `https` URLs; the same options as for the cluster. */
  tls?: boolean | TlsOptions | undefined;
  /** Bounds a request with all its attempts. 30 s by default. */
  timeoutMs?: number | undefined;
  /** How long the latest version of a subject is used before the registry is asked again. 60 s by default. */
  latestTtlMs?: number | undefined;
  /** Estimated memory for schemas, 64 MiB by default. */
  cacheBytesMax?: number | undefined;
}

export interface SchemaReference {
  /** What the referring schema calls it: a type's full name, a `$ref`, the path of an import. */
  readonly name: string;
  readonly subject: string;
  readonly version: number;
  /** The referenced schema itself. With it, `register` adds the schema to `subject` if the registry lacks it, whatever `version` says. */
  readonly schema?: Schema;
}

export interface Schema {
  /** `AVRO` (the default), `JSON` or `PROTOBUF`. */
  readonly schemaType?: string;
  readonly schema: string;
  readonly references?: readonly SchemaReference[];
  readonly metadata?: object;
  readonly ruleSet?: object;
}

export interface SchemaVersion extends Schema {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** Registries before Confluent's 8.0 have none. */
  readonly guid?: string;
}
