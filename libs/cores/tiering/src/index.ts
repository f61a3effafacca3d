export * from "./documents";
export * from "./keys";
export * from "./local-log";
export * from "./manifest";
export * from "./retention";
export * from "./segment-index";
export * from "./settings";
export * from "./uploads";
