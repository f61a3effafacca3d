import { setTimeout as sleep } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { activeTraceparent, httpsOptions } from "@moldau/client";
import { authorizationHeader, HttpClient, type HttpResponse, TransportError } from "@moldau/http-client";
import type { RegistryAuth, RegistryOptions } from "./api";
import { SchemaRegistryError } from "./registry-error";

const RESPONSE_BYTES_MAX = 64 * 1024 * 1024;
const CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";
/** The pauses before each further round over all nodes. */
const PAUSES_MS = [50, 250, 1000];
/** No round begins with less time left: its timeout would hide the reason that the one before it gave. */
const ROUND_MIN_MS = 50;

interface Node {
  /** The node's URL without its password, so that errors can show it. */
  readonly base: string;
  readonly auth: RegistryAuth | undefined;
}

interface Request {
  readonly method: string;
  readonly path: string;
  readonly body: string | undefined;
  readonly traceparent: string | undefined;
}

/** Sends requests to the node that responded last, and tries the other nodes when it fails. Redirects are not followed. */
export class RegistryHttp {
  private readonly nodes: Node[];
  private readonly http: HttpClient;
  private readonly timeoutMs: number;
  private current = 0;
  private isClosed = false;

  constructor({ url, auth, tls, lookup, timeoutMs = 30_000 }: RegistryOptions) {
    const urls = String(url ?? "").split(",");
    this.nodes = urls.map((each) => nodeOf(each.trim(), { auth, tls }));
    this.http = new HttpClient({
      tls: httpsOptions(typeof tls === "object" ? tls : {}),
      lookup,
      agent: { maxSockets: 8 },
      responseBytesMax: RESPONSE_BYTES_MAX,
    });
    this.timeoutMs = timeoutMs;
  }

  async request(method: string, path: string, body?: object, traceparent = activeTraceparent()): Promise<unknown> {
    const request = { method, path, body: body && JSON.stringify(body), traceparent };
    const { length } = this.nodes;
    const deadlineMs = performance.now() + this.timeoutMs;
    const first = this.current;
    for (let attempt = 1; ; attempt++) {
      const index = (first + attempt - 1) % length;
      try {
        const leftMs = Math.min(deadlineMs - performance.now(), this.timeoutMs / length);
        const result = await this.ask(this.nodes[index]!, request, Math.max(1, Math.ceil(leftMs)));
        this.current = index;
        return result;
      } catch (error) {
        const pauseMs = attempt % length === 0 ? (PAUSES_MS[attempt / length - 1] ?? Infinity) : 0;
        const mayHelp = error instanceof SchemaRegistryError && error.retriable && !this.isClosed;
        const neededMs = pauseMs > 0 ? pauseMs + ROUND_MIN_MS : 0;
        if (!mayHelp || performance.now() + neededMs >= deadlineMs) throw error;
        await sleep(timerMs(pauseMs));
      }
    }
  }

  close(): void {
    this.isClosed = true;
    this.http.close();
  }

  private async ask(
    { base, auth }: Node,
    { method, path, body, traceparent }: Request,
    timeoutMs: number,
  ): Promise<unknown> {
    const headers = {
      accept: `${CONTENT_TYPE}, application/json`,
      ...(body !== undefined && { "content-type": CONTENT_TYPE }),
      ...(traceparent !== undefined && { traceparent }),
      ...(await authorizationHeader(auth)),
    };
    const url = new URL(base);
    try {
      const request = { method, url, path: url.pathname.replace(/\/$/, "") + path, headers, body, timeoutMs };
      return resultOf(await this.http.send(request), base);
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
      const { code, reason } = error;
      if (code === "ERR_TOO_LARGE") throw new SchemaRegistryError(error.message, { status: 0, retriable: false });
      if (!/CERT|SIGNATURE|SSL|TLS|EPROTO/.test(code)) {
        throw new SchemaRegistryError(`no registry responds at ${base} (${reason})`, { status: 0 });
      }
      const remedy = "check that it uses TLS, and check the CA in `tls.ca` (schema.registry.ssl.truststore.location)";
      throw new SchemaRegistryError(`no TLS connection to ${base} (${reason}); ${remedy}`, {
        status: 0,
        retriable: false,
      });
    }
  }
}

function nodeOf(text: string, { auth, tls }: Pick<RegistryOptions, "auth" | "tls">): Node {
  const whole = text.includes("://") ? text : `${tls ? "https" : "http"}://${text}`;
  if (!/^https?:/i.test(whole) || !URL.canParse(whole)) {
    throw new SchemaRegistryError("the registry's URL must look like http://host:8081", {
      status: 0,
      retriable: false,
    });
  }
  const { origin, pathname, username, password } = new URL(whole);
  return {
    base: origin + pathname.replace(/\/+$/, ""),
    auth: username === "" ? auth : { username: decodeURIComponent(username), password: decodeURIComponent(password) },
  };
}

function resultOf({ status, body }: HttpResponse, base: string): unknown {
  if (status === 204) return undefined;
  let result: { message?: string; error_code?: number } | null;
  try {
    result = JSON.parse(body.toString()) as typeof result;
  } catch {
    throw new SchemaRegistryError(`${base} responded with status ${status} and no JSON; is it a schema registry?`, {
      status,
    });
  }
  if (status < 300) return result;
  throw new SchemaRegistryError(result?.message ?? `${base} responded with status ${status}`, {
    status,
    code: result?.error_code,
  });
}
