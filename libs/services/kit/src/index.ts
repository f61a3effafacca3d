export { encodingOf, parseJson, readBody, readJson } from "./body";
export { createForwarder, type Forwarder, type ForwardOptions, isForwarded } from "./forward";
export { HttpError } from "./http-error";
export {
  createHttpServer,
  type HttpServer,
  listen,
  type Listener,
  type ListenOptions,
  type ServerOptions,
  urlOf,
} from "./listen";
export { ANONYMOUS, type Caller, createLogins, type Logins, type LoginsOptions } from "./logins";
export { createServiceMetrics, type ServiceMetrics } from "./metrics";
export { isLoopback, refuseOtherSites } from "./other-sites";
export {
  type Answered,
  type Call,
  createHandler,
  type Handler,
  type HandlerOptions,
  type Method,
  Reply,
  type Route,
  sendError,
} from "./routes";
export { Properties, type SettingSources } from "./settings/properties";
export * from "./settings/service-settings";
export { type TlsSettings, tlsSettingsOf } from "@moldau/tls";
