import type { IncomingMessage } from "node:http";
import { isForeignHost } from "@moldau/net";
import { HttpError } from "./http-error";

export function isLoopback(host: string): boolean {
  return /^(?:(?:::ffff:)?127(?:\.\d+){3}|::1|localhost)$/i.test(host);
}

/**
 * Throws 403 for requests that a web page of another site makes in its visitor's browser: directly, or by pointing its own name at this
 * machine. `names` are further host names of the service, such as that of a reverse proxy. With `checksAllHosts`
 * it has no others (moldau.host.check=all).
 */
export function rejectCrossSiteRequests(
  { headers, socket }: IncomingMessage,
  names: readonly string[] = [],
  checksAllHosts = false,
): void {
  const { host = "", origin } = headers;
  if (isForeignHost({ headers, socket }, { names, isComplete: checksAllHosts })) {
    throw new HttpError(403, `this service is not called ${host}; if a proxy calls it so, start it with --name`);
  }
  if (origin !== undefined && origin.replace(/^https?:\/\//, "") !== host) {
    throw new HttpError(403, `requests from pages of ${origin} are refused`);
  }
  // An image or a frame is fetched without Origin, and some GET requests have effects. A link may be followed.
  if (/^(?:cross|same)-site$/.test(String(headers["sec-fetch-site"])) && headers["sec-fetch-dest"] !== "document") {
    throw new HttpError(403, "requests from pages of other sites are refused");
  }
}
