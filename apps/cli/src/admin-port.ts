import { readFileSync } from "node:fs";
import { join } from "node:path";
import { usageError } from "@moldau/admin-kit";
import { HttpClient, type HttpResponse } from "@moldau/http-client";

/** Environment variable with the folder of a certificate for admin ports, as `moldau cert monitor` makes it. */
const CERTIFICATES = "MOLDAU_ADMIN_CERTIFICATES";
/** The name that all certificates of a cluster's processes have. */
const CLUSTER_NAME = "moldau";

/** The URL of a path at an admin port, which is given as `host:port` or as a URL. */
export function adminUrl(address: string, path: string): URL {
  const scheme = process.env[CERTIFICATES] ? "https" : "http";
  return new URL(path, /^https?:\/\//.test(address) ? address : `${scheme}://${address}`);
}

/** Sends a GET request, with a client certificate if `MOLDAU_ADMIN_CERTIFICATES` is set. */
export function askAdminPort(url: URL, signal: AbortSignal): Promise<HttpResponse> {
  const folder = process.env[CERTIFICATES];
  const read = (name: string): Buffer => {
    try {
      return readFileSync(join(folder!, name));
    } catch (error) {
      throw usageError(`${CERTIFICATES}: ${(error as Error).message}; moldau cert monitor creates this directory`);
    }
  };
  const tls = () => ({ ca: read("ca.crt"), cert: read("tls.crt"), key: read("tls.key"), servername: CLUSTER_NAME });
  const http = new HttpClient({ tls: folder ? tls : undefined, agent: { keepAlive: false } });
  return http.send({ method: "GET", url, signal, responseBytesMax: Infinity });
}
