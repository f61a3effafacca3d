export * from "./http-caller";
