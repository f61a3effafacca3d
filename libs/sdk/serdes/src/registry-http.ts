import * as http from "node:http";
import * as https from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { httpsOptions } from "@moldau/client";
import type { RegistryAuth, RegistryOptions } from "./api";
import { SchemaRegistryError } from "./registry-error";

const ANSWER_BYTES_MAX = 64 * 1024 * 1024;
const CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";
/** Before each further round over all nodes. */
const PAUSES_MS = [50, 250, 1000];
/** No round begins with less time left: its timeout would hide the reason that the one before it gave. */
const ROUND_MIN_MS = 50;

interface Node {
  /** Without a password, so it can be shown. */
  readonly base: string;
  readonly auth: RegistryAuth | undefined;
}

interface Request {
  readonly method: string;
  readonly path: string;
  readonly body: string | undefined;
}

/** Requests to the node that answered last; the others take over when it fails. Redirects are not followed. */
export class RegistryHttp {
  private readonly nodes: Node[];
  private readonly plain: http.Agent;
  private readonly secure: https.Agent;
  private readonly tls: ReturnType<typeof httpsOptions>;
  private readonly timeoutMs: number;
  private current = 0;
  private isClosed = false;

  constructor({ url, auth, tls, lookup, timeoutMs = 30_000 }: RegistryOptions) {
    const agent = { keepAlive: true, maxSockets: 8, ...(lookup && { lookup }) };
    this.plain = new http.Agent(agent);
    this.secure = new https.Agent(agent);
    const urls = String(url ?? "").split(",");
    this.nodes = urls.map((each) => nodeOf(each.trim(), { auth, tls }));
    this.tls = httpsOptions(typeof tls === "object" ? tls : {});
    this.timeoutMs = timeoutMs;
  }

  async request(method: string, path: string, body?: object): Promise<unknown> {
    const request = { method, path, body: body && JSON.stringify(body) };
    const { length } = this.nodes;
    const deadlineMs = performance.now() + this.timeoutMs;
    const first = this.current;
    for (let attempt = 1; ; attempt++) {
      const index = (first + attempt - 1) % length;
      try {
        const leftMs = Math.min(deadlineMs - performance.now(), this.timeoutMs / length);
        const answer = await this.ask(this.nodes[index]!, request, Math.max(1, Math.ceil(leftMs)));
        this.current = index;
        return answer;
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
    this.plain.destroy();
    this.secure.destroy();
  }

  private async ask({ base, auth }: Node, { method, path, body }: Request, timeoutMs: number): Promise<unknown> {
    const headers: http.OutgoingHttpHeaders = { accept: `${CONTENT_TYPE}, application/json` };
    if (body !== undefined) headers["content-type"] = CONTENT_TYPE;
    if (auth) headers.authorization = await authorization(auth);
    const url = new URL(base);
    const isSecure = url.protocol === "https:";
    const connection = isSecure ? { agent: this.secure, ...(await this.tls()) } : { agent: this.plain };
    const signal = AbortSignal.timeout(timerMs(timeoutMs));
    // The path does not go through URL, which would take a subject named ".." for a step upwards.
    const options = { method, path: url.pathname.replace(/\/$/, "") + path, headers, signal, ...connection };
    try {
      const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
        (isSecure ? https : http).request(url, options, resolve).on("error", reject).end(body);
      });
      return await answerOf(response, base);
    } catch (error) {
      if (error instanceof SchemaRegistryError) throw error;
      const { message, code = "" } = error as NodeJS.ErrnoException;
      const reason = signal.aborted ? `no response within ${timeoutMs} ms` : message.trim() || code;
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

async function authorization(auth: RegistryAuth): Promise<string> {
  if ("header" in auth) return auth.header;
  if ("token" in auth) return `Bearer ${await auth.token()}`;
  return `Basic ${Buffer.from(`${auth.username}:${auth.password}`).toString("base64")}`;
}

async function answerOf(response: http.IncomingMessage, base: string): Promise<unknown> {
  const status = response.statusCode!;
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    sizeBytes += chunk.length;
    if (sizeBytes > ANSWER_BYTES_MAX) {
      throw new SchemaRegistryError(`the response from ${base} has more than ${ANSWER_BYTES_MAX} bytes`, { status });
    }
    chunks.push(chunk);
  }
  if (status === 204) return undefined;
  let answer: { message?: string; error_code?: number } | null;
  try {
    answer = JSON.parse(Buffer.concat(chunks).toString()) as typeof answer;
  } catch {
    throw new SchemaRegistryError(`${base} responded with status ${status} and no JSON; is it a schema registry?`, {
      status,
    });
  }
  if (status < 300) return answer;
  throw new SchemaRegistryError(answer?.message ?? `${base} responded with status ${status}`, {
    status,
    code: answer?.error_code,
  });
}
