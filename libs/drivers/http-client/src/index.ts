export * from "./fetch-text";
export * from "./headers";
export * from "./http-client";
export { type Environment, hostOf, proxyOf, standardProxyOf } from "./proxies";
export { intoOneBuffer } from "./response-memory";
export * from "./service-api";
