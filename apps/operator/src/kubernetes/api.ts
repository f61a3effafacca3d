// A client for the few requests to the Kubernetes API that the operator needs. The README explains why it is not the official one.
import { readFile } from "node:fs/promises";
import { isIPv6 } from "node:net";
import { createInterface } from "node:readline";
import { CUSTOM_KINDS } from "@moldau/apply";
import { HttpClient } from "@moldau/http-client";
import type { KubeObject, Reference } from "../core/objects";

const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const TIMEOUT_MS = 15_000;
const PAGE_SIZE = 250;
const WATCH_SECONDS = 1_800;
/** TCP notices an API server that has lost power, whose watches would otherwise stay silent. */
const KEEP_ALIVE_MS = 15_000;

export type Kind = Pick<Reference, "apiVersion" | "kind">;
export const STATEFUL_SET: Kind = { apiVersion: "apps/v1", kind: "StatefulSet" };
export const coreKind = (kind: string): Kind => ({ apiVersion: "v1", kind });

export interface Collection extends Kind {
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  /** Limits the collection to the object with this name. */
  readonly name?: string | undefined;
  readonly isMetadataOnly?: boolean;
}

export interface WatchEvent<T> {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  readonly object: T;
}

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

function collectionPath({ apiVersion, kind }: Kind, namespace: string | undefined): string {
  const root = apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`;
  const plural = CUSTOM_KINDS.find((each) => each.kind === kind)?.plural ?? `${kind.toLowerCase()}s`;
  return `${root}${namespace ? `/namespaces/${namespace}` : ""}/${plural}`;
}

function collectionQuery(collection: Collection, parameters: Record<string, string>): string {
  const { namespace, name } = collection;
  const query = new URLSearchParams({ ...parameters, ...(name && { fieldSelector: `metadata.name=${name}` }) });
  return `${collectionPath(collection, namespace)}?${query.toString()}`;
}

function acceptOf({ isMetadataOnly }: Collection, suffix: "" | "List"): string | undefined {
  return isMetadataOnly ? `application/json;as=PartialObjectMetadata${suffix};g=meta.k8s.io;v=v1` : undefined;
}

/**
 * Adds the kind, which list items lack. Drops `managedFields`, which is most of an object's size and which an update need not
 * repeat.
 */
function itemOf<T extends KubeObject>({ apiVersion, kind }: Kind, item: T): T {
  return { ...item, apiVersion, kind, metadata: { ...item.metadata, managedFields: undefined } };
}

function pathOf(object: Reference): string {
  const { name, namespace } = object.metadata;
  // Resources can name Secrets, and no such name may lead to another path.
  if (!/^[a-z0-9][a-z0-9.-]*$/.test(name)) throw new Error(`"${name}" is not a valid name of a ${object.kind}`);
  return `${collectionPath(object, namespace)}/${name}`;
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

  constructor(
    { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port }: NodeJS.ProcessEnv,
    private readonly onResponse?: (method: string, status: number) => void,
  ) {
    if (!host) throw new Error("KUBERNETES_SERVICE_HOST is not set; this program runs only in a pod of the chart");
    this.origin = `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
  }

  async get<T extends KubeObject>(object: Reference): Promise<T | undefined> {
    return this.call<T>("GET", pathOf(object)).catch(unlessStatus(404));
  }

  async list<T extends KubeObject>(kind: Kind, namespace: string): Promise<T[]> {
    return (await this.snapshot<T>({ ...kind, namespace })).items;
  }

  /** Resolves only with a complete list. A watch continues it from `version`. */
  async snapshot<T extends KubeObject>(collection: Collection): Promise<{ items: T[]; version: string }> {
    const items: T[] = [];
    for (let next = ""; ;) {
      const path = collectionQuery(collection, { limit: String(PAGE_SIZE), continue: next });
      type Page = { items: T[] | null; metadata: { continue?: string; resourceVersion: string } };
      const page = await this.call<Page>("GET", path, undefined, acceptOf(collection, "List"));
      items.push(...(page.items ?? []).map((item) => itemOf(collection, item)));
      next = page.metadata.continue ?? "";
      if (next === "") return { items, version: page.metadata.resourceVersion };
    }
  }

  /** Ends when the server ends the watch. @throws ApiError with the status 410 if `version` is too old */
  async *watch<T extends KubeObject>(
    collection: Collection,
    version: string,
    signal: AbortSignal,
  ): AsyncGenerator<WatchEvent<T>> {
    const timeoutSeconds = String(Math.round(WATCH_SECONDS * (1 + Math.random())));
    const path = collectionQuery(collection, {
      watch: "1",
      allowWatchBookmarks: "true",
      resourceVersion: version,
      timeoutSeconds,
    });
    const headers = await this.headers(acceptOf(collection, ""));
    const response = await this.http.open({ method: "GET", url: new URL(this.origin + path), headers, signal });
    const status = response.statusCode!;
    this.onResponse?.("WATCH", status);
    try {
      if (status >= 300) throw new ApiError(status, `a watch of ${collection.kind} returned status ${status}`);
      response.socket.setKeepAlive(true, KEEP_ALIVE_MS);
      for await (const line of createInterface(response)) {
        const event = JSON.parse(line) as WatchEvent<T> | { type: "ERROR"; object: { code: number; message: string } };
        if (event.type === "ERROR") throw new ApiError(event.object.code, event.object.message);
        yield { type: event.type, object: itemOf(collection, event.object) };
      }
    } finally {
      response.destroy();
    }
  }

  /**
   * The preferred version of each kind of a group. It omits a kind whose definition is being deleted, which takes all of
   * its resources with it.
   */
  async servedKinds(group: string): Promise<Kind[]> {
    type Group = { versions: { groupVersion: string }[] };
    type Resources = { resources: { kind: string; verbs: string[] }[] };
    const found = await this.call<Group>("GET", `/apis/${group}`).catch(unlessStatus(404));
    const kinds = new Map<string, Kind>();
    for (const { groupVersion: apiVersion } of found?.versions ?? []) {
      const served = await this.call<Resources>("GET", `/apis/${apiVersion}`).catch(unlessStatus(404));
      for (const { kind, verbs } of served?.resources ?? [])
        if (verbs.includes("create") && !kinds.has(kind)) kinds.set(kind, { apiVersion, kind });
    }
    return [...kinds.values()];
  }

  /** Creates an object, or replaces one that was read. It fails if somebody else has written the object since. */
  save<T extends Reference>(object: T): Promise<T & KubeObject> {
    return "resourceVersion" in object.metadata
      ? this.call("PUT", pathOf(object), object)
      : this.call("POST", collectionPath(object, object.metadata.namespace), object);
  }

  /** Like `delete` and `evict`, this sends the object's uid, so it fails if the name now belongs to another object. */
  async patch(
    object: KubeObject,
    patch: { metadata?: object; spec?: object; status?: object; data?: object },
    { dryRun = false } = {},
  ): Promise<void> {
    const metadata = { ...patch.metadata, uid: object.metadata.uid };
    await this.call("PATCH", pathOf(object) + (patch.status ? "/status" : "") + (dryRun ? "?dryRun=All" : ""), {
      ...patch,
      metadata,
    });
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

  private async headers(accept = "application/json"): Promise<Record<string, string>> {
    const token = await readFile(`${ACCOUNT}/token`, "utf8");
    return { accept, authorization: `Bearer ${token}`, "user-agent": "moldau-operator" };
  }

  private async call<T>(method: string, path: string, body?: object, accept?: string): Promise<T> {
    const text = body ? JSON.stringify(body) : "";
    const headers = {
      ...(await this.headers(accept)),
      "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
    };
    const response = await this.http.send({ method, url: new URL(this.origin + path), headers, body: text });
    this.onResponse?.(method, response.status);
    const isJson = response.headers["content-type"]?.includes("json");
    const content = (isJson ? JSON.parse(response.body.toString()) : {}) as T & { message?: string };
    if (response.status < 300) return content;
    throw new ApiError(response.status, content.message ?? `${method} ${path} returned status ${response.status}`);
  }
}
