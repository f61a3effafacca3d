// The connection to an HTTP API: TLS, timeouts and authentication.
import { mayBeSecretField } from "@moldau/base";
import { ConfigError, type ConfigOf, type Context, RetriableError, type RequestTrace } from "@moldau/connect";
import {
  basicAuthorization,
  checkHttpUrl,
  ConnectorHttp,
  type HttpRequest,
  type HttpResponse,
  proxyKeys,
  proxyOf,
  retryAfterMs,
  tlsKeys,
  tlsOf,
} from "@moldau/connectors-kit";

const group = "Authentication";

export const apiKeys = {
  "auth.type": {
    type: "string",
    values: ["NONE", "BASIC", "BEARER", "OAUTH2"],
    default: "NONE",
    group,
    documentation: "How requests authenticate.",
  },
  "connection.user": { type: "string", group, documentation: "The user, for `BASIC`." },
  "connection.password": { type: "password", group, documentation: "The password, for `BASIC`." },
  "bearer.token": { type: "password", group, documentation: "The token, for `BEARER`." },
  "oauth2.token.url": {
    type: "string",
    group,
    check: (url: string) => (url ? checkHttpUrl(url) : undefined),
    documentation: "The token endpoint of the client credentials grant.",
  },
  "oauth2.client.id": { type: "string", group, documentation: "The client's id." },
  "oauth2.client.secret": { type: "password", group, documentation: "The client's secret." },
  "oauth2.client.scope": { type: "string", group, importance: "low", documentation: "The scope to request." },
  "oauth2.client.auth.mode": {
    type: "string",
    values: ["header", "url"],
    default: "header",
    group,
    importance: "low",
    documentation: "`url` sends the id and the secret in the form instead of a header.",
  },
  "oauth2.token.property": {
    type: "string",
    default: "access_token",
    group,
    importance: "low",
    documentation: "The token's field in the response.",
  },
  "http.request.timeout.ms": {
    type: "int",
    default: 30_000,
    min: 1,
    importance: "low",
    documentation: "The time limit of a request.",
  },
  ...tlsKeys("https."),
  ...proxyKeys("http.proxy."),
} as const;

/** The keys that have no effect. Those for retries are among them, because the worker retries without a limit. */
export const ignoredApiKeys = [
  "max.retries",
  "retry.backoff.*",
  "http.connect.timeout.ms",
  "https.ssl.*",
  "confluent.*",
];
export const unsupportedApiKeys = { "oauth2.jwt.*": ["false"], "oauth2.client.headers": [] };

type ApiContext = Context<ConfigOf<typeof apiKeys>>;

const REQUIRED_KEYS = {
  NONE: [],
  BASIC: ["connection.user"],
  BEARER: ["bearer.token"],
  OAUTH2: ["oauth2.token.url", "oauth2.client.id", "oauth2.client.secret"],
} as const;

/** Request Timeout, Too Early and Too Many Requests. All statuses from 500 are retriable too. */
const RETRIABLE_STATUSES = [408, 425, 429];
const EXCERPT_LENGTH = 200;
/** Enough for a long token that starts within the excerpt. */
const SCANNED_BYTES = 32 << 10;

export class ApiClient {
  private token: string | undefined;
  /** The credentials of the last request. */
  private credentials: readonly string[] = [];

  private constructor(
    private readonly http: ConnectorHttp,
    private readonly config: ApiContext["config"],
  ) {}

  static async open(context: ApiContext): Promise<ApiClient> {
    const { config, access, signal } = context;
    const key = (REQUIRED_KEYS[config["auth.type"]] as readonly (keyof typeof apiKeys)[]).find((name) => !config[name]);
    if (key) throw new ConfigError(`auth.type=${config["auth.type"]} needs ${key}.`, { key });
    const tls = await tlsOf(context, "https.");
    const proxy = proxyOf(config, "http.proxy.");
    return new ApiClient(
      new ConnectorHttp({ access, signal, tls, proxy, timeoutMs: config["http.request.timeout.ms"] }),
      config,
    );
  }

  /**
   * Sends an authenticated request. If a cached OAuth token is rejected, it gets a new one and tries once more.
   * @throws RetriableError for an outage or a rate limit
   */
  async request(request: HttpRequest, startTrace?: () => RequestTrace | undefined): Promise<HttpResponse> {
    const hadToken = this.token !== undefined;
    const headers = { ...request.headers, ...(await this.authorization()) };
    const trace = startTrace?.();
    const response = await this.send({ ...request, headers: { ...trace?.headers, ...headers } }, trace);
    if (response.status === 401 && hadToken) {
      this.token = undefined;
      return this.request(request, startTrace);
    }
    return response;
  }

  /** Tests the connection and the token endpoint. Any response counts, and the request changes nothing. */
  async probe(url: URL, key: string): Promise<void> {
    try {
      await this.authorization();
      await this.http.request({ method: "OPTIONS", url });
    } catch (cause) {
      throw new ConfigError((cause as Error).message, { cause, key: (cause as ConfigError).key ?? key });
    }
  }

  close(): void {
    this.http.close();
  }

  /** Removes the credentials from a text of the last response. A server may quote the credentials that it was sent. */
  withoutCredentials(text: string): string {
    return this.credentials.reduce((rest, secret) => rest.replaceAll(secret, "[hidden]"), text);
  }

  statusMessage({ status, body }: HttpResponse, url: URL): string {
    const text = this.withoutCredentials(body.toString("utf8", 0, SCANNED_BYTES));
    const excerpt = text.slice(0, EXCERPT_LENGTH).replace(/\s+/g, " ").trim();
    const redirect = status >= 300 && status < 400 ? " Redirects are not followed; set the final URL." : "";
    return `${url.origin} responded with status ${status}${excerpt ? `: ${excerpt}` : "."}${redirect}`;
  }

  private async send(request: HttpRequest, trace?: RequestTrace): Promise<HttpResponse> {
    this.credentials = credentialsOf(request);
    const response = await this.http.request(request).catch((error: unknown) => {
      trace?.end(undefined);
      throw error;
    });
    trace?.end(response.status);
    if (response.status < 500 && !RETRIABLE_STATUSES.includes(response.status)) return response;
    throw new RetriableError(this.statusMessage(response, request.url), { retryAfterMs: retryAfterMs(response) });
  }

  private async authorization(): Promise<Record<string, string>> {
    const { config } = this;
    switch (config["auth.type"]) {
      case "NONE":
        return {};
      case "BASIC":
        return basic(config["connection.user"]!, config["connection.password"] ?? "");
      case "BEARER":
        return { authorization: `Bearer ${config["bearer.token"]}` };
      case "OAUTH2":
        return { authorization: `Bearer ${(this.token ??= await this.requestToken())}` };
    }
  }

  /** RFC 6749, section 4.4. */
  private async requestToken(): Promise<string> {
    const { "oauth2.client.id": id, "oauth2.client.secret": secret, "oauth2.client.scope": scope } = this.config;
    const isInForm = this.config["oauth2.client.auth.mode"] === "url";
    const url = new URL(this.config["oauth2.token.url"]!);
    const form = {
      grant_type: "client_credentials",
      ...(scope && { scope }),
      ...(isInForm && { client_id: id!, client_secret: secret! }),
    };
    const { status, body } = await this.send({
      method: "POST",
      url,
      headers: { "content-type": "application/x-www-form-urlencoded", ...(!isInForm && basic(id!, secret!)) },
      body: new URLSearchParams(form).toString(),
    });

    try {
      const token = (JSON.parse(body.toString()) as Record<string, unknown>)[this.config["oauth2.token.property"]];
      if (typeof token === "string") return token;
    } catch {
      // The response may contain a token, so the message does not quote it.
    }
    throw new ConfigError(`${url.origin} responded with status ${status} and no token. Check the oauth2 keys.`, {
      key: "oauth2.token.url",
    });
  }
}

/**
 * Returns the secrets in a request. The worker hides only whole settings, so it knows neither one header of several nor an
 * issued token.
 */
function credentialsOf({ headers = {}, url }: HttpRequest): string[] {
  return [...Object.entries(headers), ...url.searchParams].flatMap(
    ([name, value]) => (mayBeSecretField(name) && value.replace(/^\w+ /, "")) || [],
  );
}

function basic(user: string, password: string): Record<string, string> {
  return { authorization: basicAuthorization(user, password) };
}
