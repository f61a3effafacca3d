// The public types of the registry's client.
import type { LookupFunction } from "node:net";
import type { TlsOptions } from "@moldau/client";

export type RegistryAuth =
  | { username: string; password: string }
  /** Returns a bearer token; called for each request. */
  | { token(): string | Promise<string> }
  /** The complete `Authorization` header, for services that forward their caller's credentials. */
  | { header: string };

export interface RegistryOptions {
  /**
   * The URLs of one or more registry nodes, as a list or separated by commas. A URL may contain `user:password@`.
   * For tests, `mock://NAME` is a registry in the memory of this process.
   */
  url: string | readonly string[];
  auth?: RegistryAuth | undefined;
  /** The options for `https` URLs, which are the same as for the cluster. */
  tls?: boolean | TlsOptions | undefined;
  /** Resolves host names instead of `dns.lookup`, for example to reject some addresses. */
  lookup?: LookupFunction | undefined;
  /** The timeout of a request, including retries. Default: 30 s. */
  timeoutMs?: number | undefined;
  /** How long the latest version of a subject is cached. Default: 60 s. */
  latestTtlMs?: number | undefined;
  /** The estimated memory limit of the schema cache. Default: 64 MiB. */
  cacheBytesMax?: number | undefined;
}

export interface SchemaReference {
  /** The name used by the referring schema: a type's full name, a `$ref`, or the path of an import. */
  readonly name: string;
  readonly subject: string;
  readonly version: number;
  /**
   * The referenced schema itself. If it is set, `register` adds it to `subject` when the registry lacks it, regardless
   * of `version`.
   */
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
  /** Absent with Confluent registries before 8.0. */
  readonly guid?: string;
}
