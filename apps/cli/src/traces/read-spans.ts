import { timerMs } from "@moldau/base";
import type { HttpResponse } from "@moldau/http-client";
import type { Span } from "@moldau/inspect";
import { CliError } from "@moldau/admin-kit";
import { adminUrl, askAdminPort } from "../admin-port";

const RESPONSE_MS = 5_000;

/**
 * Reads the last spans from admin ports, each of which also asks the nodes that it knows. With `sampleMs` it samples what runs during
 * that time.
 */
export async function readSpans(
  adminPorts: readonly string[],
  { sampleMs = 0, traceId = "" }: { sampleMs?: number; traceId?: string },
  signal?: AbortSignal,
): Promise<Span[]> {
  const found = await Promise.all(
    adminPorts.map(async (address) => {
      const url = adminUrl(address, "/traces");
      if (sampleMs > 0) url.searchParams.set("ms", String(sampleMs));
      if (traceId !== "") url.searchParams.set("trace", traceId);
      const timeout = AbortSignal.timeout(timerMs(sampleMs + RESPONSE_MS));
      const hint = "give the admin port of a process with --admin (moldau up prints it, moldau.admin.listener sets it)";
      let response: HttpResponse;
      try {
        response = await askAdminPort(url, signal ? AbortSignal.any([signal, timeout]) : timeout);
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
    }),
  );
  return found.flat();
}
