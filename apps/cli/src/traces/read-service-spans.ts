import { type HttpService, registryOptions, type Session } from "@moldau/admin-kit";
import { authorizationHeader, HttpClient } from "@moldau/http-client";
import { serviceTracesPath, type Span } from "@moldau/inspect";

const RESPONSE_MS = 5_000;

const REST = { name: "service", prefix: "rest.", variable: "MOLDAU_REST", defaultUrl: "http://127.0.0.1:8082" };
const SERVICES: readonly HttpService[] = [
  REST,
  { ...REST, prefix: "schema.registry.", variable: "MOLDAU_SCHEMA_REGISTRY" },
  { ...REST, prefix: "ksql.server.", variable: "MOLDAU_SQL_SERVER" },
  { ...REST, prefix: "connect.", variable: "MOLDAU_CONNECT" },
];

/**
 * Reads the spans of the given HTTP services, and of those that the environment or the profile names. `problems` receives the reason
 * for each service that does not serve them.
 */
export async function readServiceSpans(
  session: Session,
  { urls, problems }: { urls: readonly string[]; problems: Set<string> },
  query: { sampleMs?: number; traceId?: string },
): Promise<Span[]> {
  const { terminal } = session;
  const target = await session.target();
  const named = SERVICES.filter(
    ({ variable, prefix }) => terminal.env[variable] || target.properties.get(`${prefix}url`),
  );
  const services = await Promise.all([
    ...named.map((service) => registryOptions(target, undefined, terminal, service)),
    ...urls.map((url) => registryOptions(target, url, terminal, REST)),
  ]);
  const reads = services.flatMap(({ url: nodes, auth, tls }) =>
    [nodes].flat().map(async (node) => {
      const url = new URL(node.replace(/\/$/, "") + serviceTracesPath(query));
      const secure = typeof tls === "object" ? (await import("@moldau/client")).httpsOptions(tls) : undefined;
      const http = new HttpClient({ tls: secure, agent: { keepAlive: false } });
      try {
        const request = { method: "GET", url, timeoutMs: (query.sampleMs ?? 0) + RESPONSE_MS };
        const { status, body } = await http.send({ ...request, headers: await authorizationHeader(auth) });
        if (status === 401 || status === 403)
          throw new Error("it requires a user with Describe on the cluster; put its URL into that user's profile");
        const spans: unknown = status === 200 && JSON.parse(body.toString());
        if (Array.isArray(spans)) return spans as Span[];
        throw new Error(`it serves none (HTTP ${status})`);
      } catch (error) {
        problems.add(`the spans of ${url.origin} are missing: ${(error as Error).message}`);
        return [];
      }
    }),
  );
  return (await Promise.all(reads)).flat();
}
