import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ADMIN_PORT_KEYS, usageError } from "@moldau/admin-kit";
import { HttpClient, type HttpResponse } from "@moldau/http-client";

/** Environment variable with the folder of a certificate for admin ports, as `moldau cert monitor` makes it. */
const CERTIFICATES = "MOLDAU_ADMIN_CERTIFICATES";
/** The name that all certificates of a cluster's processes have. */
const CLUSTER_NAME = "moldau";

/** How a command reaches the admin ports of its cluster. */
export interface AdminPorts {
  /** The addresses in the profile. */
  readonly addresses: readonly string[];
  /** Sends a GET request to an admin port, which is given as `host:port` or as a URL. */
  get(address: string, path: string, signal: AbortSignal): Promise<HttpResponse>;
}

/** The certificate is that of `MOLDAU_ADMIN_CERTIFICATES`, or else that of the profile, if it has one. */
export function adminPortsOf(
  profile: ReadonlyMap<string, string>,
  env: Readonly<Record<string, string | undefined>>,
): AdminPorts {
  const folder = env[CERTIFICATES];
  const fromFolder = (name: string): string => {
    try {
      return readFileSync(join(folder!, name), "utf8");
    } catch (error) {
      throw usageError(`${CERTIFICATES}: ${(error as Error).message}; moldau cert monitor creates this directory`);
    }
  };
  const pem = (file: string, key: string) => (folder ? fromFolder(file) : profile.get(key));
  const tls = () => ({
    ca: pem("ca.crt", ADMIN_PORT_KEYS.ca),
    cert: pem("tls.crt", ADMIN_PORT_KEYS.certificate),
    key: pem("tls.key", ADMIN_PORT_KEYS.key),
    servername: CLUSTER_NAME,
  });
  const hasTls = Boolean(folder) || profile.has(ADMIN_PORT_KEYS.certificate);
  return {
    addresses: profile.get(ADMIN_PORT_KEYS.servers)?.match(/[^\s,]+/g) ?? [],
    get(address, path, signal) {
      const url = new URL(path, /^https?:\/\//.test(address) ? address : `${hasTls ? "https" : "http"}://${address}`);
      const http = new HttpClient({ tls: hasTls ? tls : undefined, agent: { keepAlive: false } });
      return http.send({ method: "GET", url, signal, responseBytesMax: Infinity });
    },
  };
}
