import { httpsOptions } from "@moldau/client";
import { authorizationHeader, HttpClient, TransportError } from "@moldau/http-client";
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

/** Also for the errors of a registry's client. */
export const statusOf = (error: unknown): number | undefined => (error as { status?: number }).status;

export function unlessNotFound(error: unknown): undefined {
  if (statusOf(error) !== 404) throw error;
}

/** The API of a Connect worker or a SQL server. */
export class JsonApi {
  private readonly http: HttpClient;

  constructor(
    private readonly title: string,
    private readonly address: ServiceAddress,
  ) {
    const tls = typeof address.tls === "object" ? httpsOptions(address.tls) : undefined;
    this.http = new HttpClient({ tls, responseBytesMax: 256 * 1024 * 1024 });
  }

  async call<T>(method: string, path: string, body?: object): Promise<T> {
    const url = new URL([this.address.url].flat()[0]!.replace(/\/$/, "") + path);
    const headers = { "content-type": "application/json", ...(await authorizationHeader(this.address.auth)) };
    const response = await this.http
      .send({ method, url, headers, body: body && JSON.stringify(body), stallMs: STALL_MS })
      .catch((error: unknown) => {
        if (!(error instanceof TransportError)) throw error;
        throw new ServiceError(0, `cannot reach the ${this.title} at ${url.origin} (${error.reason})`);
      });
    const { status } = response;
    let content: { message?: string } | null;
    try {
      content = JSON.parse(response.body.toString() || "null") as typeof content;
    } catch {
      throw new Error(`${url.origin} responded with status ${status} and no JSON; check that it is a ${this.title}`);
    }
    if (status < 300) return content as T;
    const remedy =
      status === 401
        ? `; put the ${this.title}'s URL and credentials in the --command-config file or in a profile`
        : "";
    throw new ServiceError(status, (content?.message ?? `${url.origin} responded with status ${status}`) + remedy);
  }

  close(): void {
    this.http.close();
  }
}
