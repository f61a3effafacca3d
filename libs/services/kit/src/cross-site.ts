import type { IncomingMessage } from "node:http";
import { type HostRule, isForeignHost } from "@moldau/net";
import { HttpError } from "./http-error";

export function isLoopback(host: string): boolean {
  return /^(?:(?:::ffff:)?127(?:\.\d+){3}|::1|localhost)$/i.test(host);
}

/** Throws 403 for requests that a page of another site sends through a browser, either directly or by DNS rebinding. */
export function rejectCrossSiteRequests(
  { headers, socket }: IncomingMessage,
  rule: HostRule,
  remedy = "add it to moldau.host.names, or with moldau up to moldau.admin.hosts",
): void {
  const { host = "", origin } = headers;
  if (isForeignHost({ headers, socket }, rule)) {
    throw new HttpError(403, `the Host header ${host} is not allowed; if it is a name of this server, ${remedy}`);
  }
  if (origin !== undefined && origin.replace(/^https?:\/\//, "") !== host) {
    throw new HttpError(403, `cross-origin requests from ${origin} are not allowed`);
  }
  // An image or a frame is fetched without Origin, and some GET requests have effects. A link may be followed.
  if (/^(?:cross|same)-site$/.test(String(headers["sec-fetch-site"])) && headers["sec-fetch-dest"] !== "document") {
    throw new HttpError(403, "cross-site requests are not allowed");
  }
}
