export * from "@moldau/sql-catalog";
export * from "./define-source";
export * from "./formats";
export * from "./lookup";
export * from "./relation-names";
export * from "./semantics";
export * from "./source";
export * from "./with-clause";
export { isWider } from "./wider-types";
