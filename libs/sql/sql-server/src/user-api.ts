// `moldau/sql`: what the files with an operator's functions import.
import { defineFunction as define, type UserAggregate, type UserScalar, type UserTable } from "@moldau/sql";

export type { UserAggregate, UserScalar, UserTable, UserValue } from "@moldau/sql";

/** What a file exports to the server. Its other properties are internal. */
export interface FunctionDefinition {
  /** The name, in upper case. */
  readonly name: string;
  readonly kind: "SCALAR" | "TABLE" | "AGGREGATE";
  readonly description: string;
}

/**
 * Declares a function. Functions are synchronous; an exception counts as a failed expression. Several declarations of
 * one name and kind are its variants.
 * @throws Error for an invalid name or type
 */
export const defineFunction: {
  <const P extends readonly string[], R extends string>(scalar: UserScalar<P, R>): FunctionDefinition;
  <const P extends readonly string[], R extends string>(table: UserTable<P, R>): FunctionDefinition;
  <const P extends readonly string[], R extends string, S extends string>(
    aggregate: UserAggregate<P, R, S>,
  ): FunctionDefinition;
} = define;
