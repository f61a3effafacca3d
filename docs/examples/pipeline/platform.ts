// How the example reaches the cluster and its HTTP services. The defaults are those of `moldau up`.
import { readFile } from "node:fs/promises";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import { type ClientOptions, httpsOptions, optionsFromProperties } from "moldau/client";
import type { RegistryOptions } from "moldau/serdes";

const services = {
  registry: { variable: "MOLDAU_SCHEMA_REGISTRY", port: 8081 },
  rest: { variable: "MOLDAU_REST", port: 8082 },
  connect: { variable: "MOLDAU_CONNECT", port: 8083 },
  sql: { variable: "MOLDAU_SQL_SERVER", port: 8088 },
};

export interface Platform {
  readonly client: ClientOptions;
  readonly registry: RegistryOptions;
  /** `route` is a method and a path. Rejects unless the request succeeds. */
  call<T>(
    this: void,
    service: keyof typeof services,
    route: string,
    body?: object,
    headers?: Record<string, string>,
  ): Promise<T>;
}

export async function findPlatform(): Promise<Platform> {
  const { CLIENT_PROPERTIES: file, MOLDAU_BOOTSTRAP: addresses } = process.env;
  const { bootstrap, tls, sasl } = await optionsFromProperties(file ? await readFile(file, "utf8") : "");
  const secure = typeof tls === "object" ? await httpsOptions(tls)() : {};
  const user = sasl && "password" in sasl ? { username: sasl.username, password: sasl.password } : undefined;
  const auth = user && `${user.username}:${user.password}`;
  const originOf = ({ variable, port }: { variable: string; port: number }) =>
    process.env[variable] ?? `${tls ? "https" : "http"}://127.0.0.1:${port}`;
  return {
    client: { bootstrap: addresses?.split(",") ?? (bootstrap?.length ? bootstrap : ["127.0.0.1:9092"]), tls, sasl },
    registry: { url: originOf(services.registry), auth: user, tls },
    async call(service, route, body, headers) {
      const { variable } = services[service];
      const origin = originOf(services[service]);
      const [method, path] = route.split(" ");
      const options = { ...secure, method, auth, headers: { "content-type": "application/json", ...headers } };
      const response = await new Promise<http.IncomingMessage>((resolve, reject) =>
        (origin.startsWith("https:") ? https : http)
          .request(origin + path, options, resolve)
          .on("error", ({ message }) => reject(new Error(`${origin}: ${message}; start moldau up, or set ${variable}`)))
          .end(JSON.stringify(body)),
      );
      const result = await text(response);
      if (response.statusCode! >= 300) throw new Error(`${method} ${origin}${path}: ${result}`);
      return JSON.parse(result) as never;
    },
  };
}
