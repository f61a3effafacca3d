import type { IncomingMessage } from "node:http";
import { isForeignHost } from "@moldau/net";
import { HttpError } from "./http-error";

export function isLoopback(host: string): boolean {
  return /^(?:(?:::ffff:)?127(?:\.\d+){3}|::1|localhost)$/i.test(host);
}

/**
 * Throws 403 for requests that a page of another site sends through a browser, either directly or by DNS rebinding.
 * `names` are additional host names of the service, such as the name of a reverse proxy. With `checksAllHosts`, no
 * other name is accepted (moldau.host.check=all).
 */
export function rejectCrossSiteRequests(
  { headers, socket }: IncomingMessage,
  names: readonly string[] = [],
  checksAllHosts = false,
  remedy = "start the service with --name",
): void {
  const { host = "", origin } = headers;
  if (isForeignHost({ headers, socket }, { names, isComplete: checksAllHosts })) {
    throw new HttpError(403, `the Host header ${host} is not allowed; if a proxy uses this name, ${remedy}`);
  }
  if (origin !== undefined && origin.replace(/^https?:\/\//, "") !== host) {
    throw new HttpError(403, `cross-origin requests from ${origin} are not allowed`);
  }
  // An image or a frame is fetched without Origin, and some GET requests have effects. A link may be followed.
  if (/^(?:cross|same)-site$/.test(String(headers["sec-fetch-site"])) && headers["sec-fetch-dest"] !== "document") {
    throw new HttpError(403, "cross-site requests are not allowed");
  }
}
