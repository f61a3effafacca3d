import type { ConnectionOptions } from "node:tls";
import type { TlsOptions } from "../api";
import { readTls } from "./read-options";
import { TlsConnector } from "./tls-connector";

/**
 * Converts the client's TLS options to `node:https` options, for HTTP services such as a schema registry. The returned
 * function picks up changed files on each call.
 */
export function httpsOptions(options: TlsOptions): () => Promise<ConnectionOptions> {
  const read = readTls(options);
  if (typeof read !== "object") throw new TypeError("tls: ca, cert and key must be PEM text or paths of files");
  const connector = new TlsConnector(read);
  return async () => ({
    secureContext: await connector.context(),
    rejectUnauthorized: read.rejectUnauthorized !== false,
    ...(read.serverName !== undefined && { servername: read.serverName }),
    ...(read.checkServerName === false && { checkServerIdentity: () => undefined }),
  });
}
