import type { IncomingMessage } from "node:http";
import { HttpError } from "@moldau/services-kit";

export const CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";
/** The content types of responses, in order of preference. */
const offered = [CONTENT_TYPE, "application/vnd.schemaregistry+json", "application/json"];
/** The accepted content types of requests. `curl -d` sends the last one. */
const understood = [...offered, "", "application/octet-stream", "application/x-www-form-urlencoded"];

const essenceOf = (type: string): string => type.split(";", 1)[0]!.trim().toLowerCase().replace(/^\*.*/, "*");

/** The content type of the response. @throws HttpError 406 or 415 */
export function negotiate({ method, headers }: IncomingMessage): string {
  if ((method === "POST" || method === "PUT") && !understood.includes(essenceOf(headers["content-type"] ?? ""))) {
    throw new HttpError(415, "HTTP 415 Unsupported Media Type", { accept: offered.join(", ") });
  }
  const { accept } = headers;
  if (!accept || accept === "*/*" || accept === CONTENT_TYPE) return CONTENT_TYPE;
  const weights = new Map(
    accept.split(",").map((range) => [essenceOf(range), Number(/;\s*q=([\d.]+)/.exec(range)?.[1] ?? 1)]),
  );
  // A type that is named wins over a wildcard of equal weight.
  const ofAny = 0.999 * (weights.get("application/*") ?? weights.get("*") ?? 0);
  const weightOf = (type: string): number => weights.get(type) ?? ofAny;
  const best = offered.reduce((first, other) => (weightOf(other) > weightOf(first) ? other : first));
  if (weightOf(best) > 0) return best;
  throw new HttpError(406, "HTTP 406 Not Acceptable");
}
