export * from "./http-client";
