import { readFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { usageError } from "@moldau/admin-kit";

/** Environment variable with the folder of a certificate for admin ports, as `moldau cert monitor` makes it. */
const CERTIFICATES = "MOLDAU_ADMIN_CERTIFICATES";
/** The name that all certificates of a cluster's processes have. */
const CLUSTER_NAME = "moldau";

/** The URL of a path at an admin port, which is given as `host:port` or as a URL. */
export function adminUrl(address: string, path: string): URL {
  const scheme = process.env[CERTIFICATES] ? "https" : "http";
  return new URL(path, /^https?:\/\//.test(address) ? address : `${scheme}://${address}`);
}

/** Like `fetch`, with a certificate where the port asks for one. */
export async function askAdminPort(url: URL, signal: AbortSignal): Promise<Response> {
  const folder = process.env[CERTIFICATES];
  if (!folder || url.protocol !== "https:") return fetch(url, { signal });
  const read = (name: string): Buffer => {
    try {
      return readFileSync(join(folder, name));
    } catch (error) {
      throw usageError(`${CERTIFICATES}: ${(error as Error).message}; moldau cert monitor creates this directory`);
    }
  };
  const credentials = { ca: read("ca.crt"), cert: read("tls.crt"), key: read("tls.key") };
  return new Promise((resolve, reject) => {
    const sent = request(url, { ...credentials, servername: CLUSTER_NAME, signal }, (answer) => {
      const parts: Buffer[] = [];
      answer.on("data", (part: Buffer) => parts.push(part)).on("error", reject);
      answer.on("end", () => {
        const { date = "" } = answer.headers;
        resolve(new Response(Buffer.concat(parts), { status: answer.statusCode ?? 500, headers: { date } }));
      });
    });
    sent.on("error", reject).end();
  });
}
