export * from "./compile";
export * from "./scope";
