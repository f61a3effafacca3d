// The few requests to Kubernetes that polling needs. Its official client does not load on Node 20.
import { readFile } from "node:fs/promises";
import { isIPv6 } from "node:net";
import { HttpClient } from "@moldau/http-client";
import type { KubeObject, Reference } from "../core/objects";

const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const TIMEOUT_MS = 15_000;
const PAGE_SIZE = 250;

export type Kind = Pick<Reference, "apiVersion" | "kind">;
export const STATEFUL_SET: Kind = { apiVersion: "apps/v1", kind: "StatefulSet" };
export const coreKind = (kind: string): Kind => ({ apiVersion: "v1", kind });

export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** Makes `catch` resolve with undefined for these HTTP statuses. */
export function unlessStatus(...statuses: number[]): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof ApiError && statuses.includes(error.status))) throw error;
  };
}

function collectionOf({ apiVersion, kind }: Kind, namespace: string | undefined): string {
  const root = apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`;
  return `${root}${namespace ? `/namespaces/${namespace}` : ""}/${kind.toLowerCase()}s`;
}

function pathOf(object: Reference): string {
  const { name, namespace } = object.metadata;
  // Resources can name Secrets, and no such name may lead to another path.
  if (!/^[a-z0-9][a-z0-9.-]*$/.test(name)) throw new Error(`"${name}" is not a valid name of a ${object.kind}`);
  return `${collectionOf(object, namespace)}/${name}`;
}

/** Uses the pod's service account. Its files are read for each request, because Kubernetes renews them. */
export class KubernetesApi {
  private readonly origin: string;
  private readonly http = new HttpClient({
    tls: async () => ({ ca: await readFile(`${ACCOUNT}/ca.crt`, "utf8") }),
    timeoutMs: TIMEOUT_MS,
    responseBytesMax: 64 * 1024 * 1024,
    isDirect: true,
  });

  constructor({ KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port }: NodeJS.ProcessEnv) {
    if (!host) throw new Error("KUBERNETES_SERVICE_HOST is not set; this program runs only in a pod of the chart");
    this.origin = `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
  }

  async get<T extends KubeObject>(object: Reference): Promise<T | undefined> {
    return this.call<T>("GET", pathOf(object)).catch(unlessStatus(404));
  }

  /** Resolves only with a complete list. */
  async list<T extends KubeObject>(kind: Kind, namespace: string): Promise<T[]> {
    const all: T[] = [];
    let next = "";
    do {
      const path = `${collectionOf(kind, namespace)}?limit=${PAGE_SIZE}&continue=${encodeURIComponent(next)}`;
      const { items, metadata } = await this.call<{ items: T[]; metadata: { continue?: string } }>("GET", path);
      all.push(...items.map((item) => ({ ...item, ...kind })));
      next = metadata.continue ?? "";
    } while (next !== "");
    return all;
  }

  async preferredVersion(group: string): Promise<string> {
    const found = await this.call<{ preferredVersion: { groupVersion: string } }>("GET", `/apis/${group}`);
    return found.preferredVersion.groupVersion;
  }

  /** Creates an object, or replaces one that was read. It fails if somebody else has written the object since. */
  save<T extends Reference>(object: T): Promise<T & KubeObject> {
    return "resourceVersion" in object.metadata
      ? this.call("PUT", pathOf(object), object)
      : this.call("POST", collectionOf(object, object.metadata.namespace), object);
  }

  /** This and the next methods fail if the name now belongs to another object. */
  async patch(object: KubeObject, patch: { metadata?: object; status?: object }): Promise<void> {
    const metadata = { ...patch.metadata, uid: object.metadata.uid };
    await this.call("PATCH", pathOf(object) + (patch.status ? "/status" : ""), { ...patch, metadata });
  }

  async delete(object: KubeObject, propagationPolicy?: "Orphan"): Promise<void> {
    const { uid, resourceVersion } = object.metadata;
    await this.call("DELETE", pathOf(object), { preconditions: { uid, resourceVersion }, propagationPolicy });
  }

  async evict(pod: KubeObject): Promise<void> {
    const { name, uid } = pod.metadata;
    const eviction = { metadata: { name }, deleteOptions: { preconditions: { uid } } };
    await this.call("POST", `${pathOf(pod)}/eviction`, { apiVersion: "policy/v1", kind: "Eviction", ...eviction });
  }

  private async call<T>(method: string, path: string, body?: object): Promise<T> {
    const text = body ? JSON.stringify(body) : "";
    const headers = {
      authorization: `Bearer ${await readFile(`${ACCOUNT}/token`, "utf8")}`,
      "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
      "content-length": Buffer.byteLength(text),
      "user-agent": "moldau-operator",
    };
    const response = await this.http.send({ method, url: new URL(this.origin + path), headers, body: text });
    const isJson = response.headers["content-type"]?.includes("json");
    const content = (isJson ? JSON.parse(response.body.toString()) : {}) as T & { message?: string };
    if (response.status < 300) return content;
    throw new ApiError(response.status, content.message ?? `${method} ${path} returned status ${response.status}`);
  }
}
