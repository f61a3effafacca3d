export { type Static, type StaticDecode, type TObject, type TProperties, type TSchema, Type } from "@sinclair/typebox";
export * from "./types";
export * from "./validate";
