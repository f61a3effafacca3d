export * from "./change-capture";
export * from "./config";
export { includedNames } from "./filters";
export * from "./semantic-types";
export * from "./source-info";
export * from "./table";
export type { TableEvents } from "./table-events";
export * from "./temporal-types";
export { transactionBlockSchema } from "./transactions";
