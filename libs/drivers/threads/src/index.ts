export * from "./start-thread";
