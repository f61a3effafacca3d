import type { IncomingMessage, ServerResponse } from "node:http";
import { isIP } from "node:net";
import type { ConsoleSettings } from "@moldau/console-api";
import { HttpError, rejectCrossSiteRequests, rejectPasswordsInClear } from "@moldau/services-kit";

/** The Content Security Policy forbids inline code, other origins and frames. With Trusted Types, no string can become markup. */
const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
];

const headers = new Map([
  ["content-security-policy", policy.join("; ")],
  ["cache-control", "no-store"],
  ["cross-origin-resource-policy", "same-origin"],
  ["referrer-policy", "same-origin"],
  ["x-content-type-options", "nosniff"],
]);

/**
 * Runs before every route. It sets the security headers, and rejects an unknown Host (DNS rebinding), requests from other
 * sites, passwords without TLS, and bodies that are not JSON.
 * @throws HttpError
 */
export function guard(
  request: IncomingMessage,
  response: ServerResponse,
  { hosts, requiresLogin, tlsProxies }: Pick<ConsoleSettings, "hosts" | "requiresLogin" | "tlsProxies">,
): void {
  response.setHeaders(headers);
  const { socket, method } = request;
  // Only browsers call the console, so it accepts none of the local names by which programs reach the other services.
  const name = (request.headers.host ?? "").toLowerCase().replace(/:\d+$/, "");
  const isKnown =
    name === "localhost" ||
    isIP(name.replace(/^\[(.*)\]$/, "$1")) !== 0 ||
    hosts.some((host) => host.toLowerCase() === name);
  if (!isKnown)
    throw new HttpError(
      403,
      `the Host header ${name} is not allowed; use the console's address, or set moldau.console.access=network and add the name to moldau.console.hosts`,
    );
  rejectCrossSiteRequests(request, { names: hosts });
  if (requiresLogin) rejectPasswordsInClear(socket, tlsProxies);
  // A form of another site cannot send this type.
  if (method === "POST" && !/^application\/json(;|$)/i.test(request.headers["content-type"] ?? "")) {
    throw new HttpError(415, "send the body as application/json");
  }
}
