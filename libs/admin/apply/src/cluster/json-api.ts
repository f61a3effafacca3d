import { httpsOptions } from "@moldau/client";
import { authorizationHeader, ServiceApi, type ServiceFailure } from "@moldau/http-client";
import type { RegistryOptions } from "@moldau/serdes";

export type ServiceAddress = Pick<RegistryOptions, "url" | "auth" | "tls">;

/** Kafka Connect's limit for a request, during which a validation connects to other systems. */
const STALL_MS = 90_000;

/** `status` is 0 if the service did not respond. */
class ServiceError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** Returns the HTTP status of a `ServiceError`, or of an error of the registry's client. */
export const statusOf = (error: unknown): number | undefined => (error as { status?: number }).status;

export function unlessNotFound(error: unknown): undefined {
  if (statusOf(error) !== 404) throw error;
}

export interface JsonApi {
  call<T>(method: string, path: string, body?: object): Promise<T>;
  close(): void;
}

export function openJsonApi(title: string, { url, auth, tls }: ServiceAddress): JsonApi {
  const api = new ServiceApi({
    url: [url].flat()[0]!,
    tls: typeof tls === "object" ? httpsOptions(tls) : undefined,
    responseBytesMax: 256 * 1024 * 1024,
    stallMs: STALL_MS,
    explain: (failure) => errorOf(title, failure),
  });
  return {
    call: async (method, path, body) => api.json({ method, path, body, headers: await authorizationHeader(auth) }),
    close: () => api.close(),
  };
}

function errorOf(title: string, { origin, status, cause, message }: ServiceFailure): Error {
  if (cause) return new ServiceError(0, `cannot reach the ${title} at ${origin} (${cause.reason})`);
  const text = message ?? `${origin} responded with status ${status}`;
  if (status === 401)
    return new ServiceError(
      status,
      `${text}; put the ${title}'s URL and credentials in the --command-config file or in a profile`,
    );
  return message === undefined
    ? new Error(`${text} and no JSON; check that it is a ${title}`)
    : new ServiceError(status, message);
}
