import { timerMs } from "@moldau/base";
import type { HttpResponse } from "@moldau/http-client";
import type { Span } from "@moldau/inspect";
import { CliError } from "@moldau/admin-kit";
import type { AdminPorts } from "../admin-port";

const RESPONSE_MS = 5_000;
export const DEFAULT_ADMIN_PORT = "127.0.0.1:9644";

/** With `sampleMs`, the nodes sample what runs during that time. */
export interface SpanQuery {
  sampleMs?: number;
  traceId?: string;
  listsGateways?: boolean;
}

/**
 * Returns a function that reads the last spans from admin ports, each of which also asks the nodes that it knows. It reads from all
 * ports in `given`, or else from the first port of the profile that responds.
 */
export function spanReader(
  ports: AdminPorts,
  given: readonly string[] | undefined,
): (query: SpanQuery, signal?: AbortSignal) => Promise<Span[]> {
  const candidates = ports.addresses.length > 0 ? [...ports.addresses] : [DEFAULT_ADMIN_PORT];
  return async (query, signal) => {
    if (given) return (await Promise.all(given.map((address) => readSpans(ports, address, query, signal)))).flat();
    let firstError: Error | undefined;
    while (candidates.length > 0) {
      try {
        return await readSpans(ports, candidates[0]!, query, signal);
      } catch (error) {
        if (signal?.aborted) throw error;
        firstError ??= error as Error;
        candidates.shift();
      }
    }
    throw firstError!;
  };
}

async function readSpans(
  ports: AdminPorts,
  address: string,
  { sampleMs = 0, traceId = "", listsGateways }: SpanQuery,
  signal: AbortSignal | undefined,
): Promise<Span[]> {
  const search = new URLSearchParams();
  if (sampleMs > 0) search.set("ms", String(sampleMs));
  if (traceId !== "") search.set("trace", traceId);
  if (listsGateways) search.set("gateways", "");
  const path = search.size > 0 ? `/traces?${search.toString()}` : "/traces";
  const timeout = AbortSignal.timeout(timerMs(sampleMs + RESPONSE_MS));
  const hint = "give the admin port of a process with --admin (moldau up prints it, moldau.admin.listener sets it)";
  let response: HttpResponse;
  try {
    response = await ports.get(address, path, signal ? AbortSignal.any([signal, timeout]) : timeout);
  } catch (error) {
    const { message, cause } = error as Error;
    const why = cause instanceof Error && cause.message !== "" ? cause.message : message;
    throw new CliError(`no response from the admin port ${address} (${why}): ${hint}`);
  }
  // The response names the remedy, such as https for a port with TLS.
  if (response.status === 403)
    throw new CliError(`${address} rejected the request: ${response.body.toString().trim()}`);
  if (response.status !== 200) throw new CliError(`${address} has no traces (HTTP ${response.status}): ${hint}`);
  return JSON.parse(response.body.toString()) as Span[];
}
