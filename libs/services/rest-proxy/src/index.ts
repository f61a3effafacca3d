export { openRestProxy, type RestProxy } from "./open-rest-proxy";
export type { Limits, PeerOptions, RestProxyOptions } from "./options";
export { readSettings } from "./settings/read-settings";
export { type RunningRestProxy, type StartOptions, startRestProxy } from "./start-rest-proxy";
export { restProxyService } from "./service";
