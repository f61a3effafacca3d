// HDFS as a store. A file is written under a hidden name and then renamed, which is atomic.
//
// HDFS has no conditional write, but a rename can refuse to replace a file. A document is therefore a folder of
// numbered versions. Version N + 1 is written by the one task whose rename creates it while no later version exists.
import { randomUUID } from "node:crypto";
import { posix } from "node:path";
import { ConfigError, type Context, RetriableError } from "@moldau/connect";
import { ConnectorHttp, tlsOf } from "@moldau/connectors-kit";
import type { FileStore, Target, Versioned } from "./file-store";
import type { HdfsConfig } from "./store-keys";
import { WebHdfsClient } from "./webhdfs-client";

const NOT_FOUND = "FileNotFoundException";
const DEFAULT_PORTS: Readonly<Record<string, string>> = { "webhdfs:": "9870", "swebhdfs:": "9871" };
/** A commit record lists offsets of buffered records, so it is smaller than the largest buffer. */
const RESPONSE_BYTES_MAX = 256 << 20;

export async function openHdfs(context: Context<HdfsConfig>): Promise<Target> {
  const { config, access, signal } = context;
  const urls = config["hdfs.url"].map((text) => new URL(text));
  const [user, token] = [config["hdfs.user"], config["hdfs.delegation.token"]];
  const http = new ConnectorHttp({
    access,
    signal,
    timeoutMs: config["hdfs.request.timeout.ms"],
    responseBytesMax: RESPONSE_BYTES_MAX,
    tls: await tlsOf(context, "hdfs."),
  });
  const identity: Record<string, string> = {};
  if (token) identity.delegation = token;
  else if (user) identity["user.name"] = user;
  const client = new WebHdfsClient(http, urls.map(originOf), identity);
  const root = decodeURIComponent(urls[0]!.pathname).replace(/^\/webhdfs\/v1(?=\/|$)/, "");
  return { store: new HdfsStore(client, { location: urls[0]!.href, root }), namesLastOffset: true };
}

function originOf({ protocol, hostname, port }: URL): string {
  const scheme = protocol === "swebhdfs:" || protocol === "https:" ? "https" : "http";
  return new URL(`${scheme}://${hostname}:${port || (DEFAULT_PORTS[protocol] ?? "")}`).origin;
}

class HdfsStore implements FileStore {
  readonly location: string;
  private readonly root: string;

  constructor(
    private readonly client: WebHdfsClient,
    place: { location: string; root: string },
  ) {
    ({ location: this.location, root: this.root } = place);
  }

  async put(key: string, bytes: Uint8Array): Promise<void> {
    if (await this.write(this.pathOf(key), bytes, { replaces: true })) return;
    throw new RetriableError(`${this.location} did not rename a temporary file to ${key}.`);
  }

  async exists(key: string): Promise<boolean> {
    const path = this.pathOf(key);
    return !(await this.client.call({ method: "GET", op: "GETFILESTATUS", path, expected: [NOT_FOUND] })).exception;
  }

  async hasFiles(folder: string): Promise<boolean> {
    return (await this.namesIn(folder.slice(0, -1))).length > 0;
  }

  async getVersioned(key: string): Promise<Versioned | undefined> {
    const version = (await this.versionsOf(key)).at(-1);
    if (version === undefined) return undefined;
    // If another task has just replaced this version, the error is retriable.
    const { body } = await this.client.call({ method: "GET", op: "OPEN", path: this.pathOf(`${key}/${version}`) });
    return { bytes: body, version: String(version) };
  }

  async swap(key: string, bytes: Uint8Array, expected: string | null): Promise<string | undefined> {
    const next = Number(expected ?? 0) + 1;
    if (!(await this.write(this.pathOf(`${key}/${next}`), bytes, { replaces: false }))) return undefined;
    // The number may have been free only because later versions have replaced it.
    const versions = await this.versionsOf(key);
    for (const old of versions.slice(0, -1)) await this.delete(this.pathOf(`${key}/${old}`));
    return versions.at(-1) === next ? String(next) : undefined;
  }

  deleteDocuments(key: string): Promise<void> {
    return this.delete(this.pathOf(key.replace(/\/$/, "")), { recursive: "true" });
  }

  close(): void {
    this.client.close();
  }

  private pathOf(key: string): string {
    return posix.join("/", this.root, key);
  }

  /** Returns whether the file got its name. */
  private async write(path: string, body: Uint8Array, { replaces }: { replaces: boolean }): Promise<boolean> {
    // Hadoop's readers skip names that start with a dot.
    const temporary = `${posix.dirname(path)}/.${randomUUID()}.tmp`;
    let isRenamed = false;
    try {
      await this.client.call({ method: "PUT", op: "CREATE", path: temporary, body });
      const parameters = { destination: path, ...(replaces && { renameoptions: "OVERWRITE" }) };
      const renamed = await this.client.call({ method: "PUT", op: "RENAME", path: temporary, parameters });
      // With options, a NameNode responds without a body.
      isRenamed = renamed.body.length === 0 || this.parse<{ boolean?: boolean }>(renamed.body).boolean === true;
      // HttpFS ignores the option. The sink replaces a file only with the same records, so the old one will do.
      return isRenamed || (replaces && (await this.exists(posix.relative(posix.join("/", this.root), path))));
    } finally {
      if (!isRenamed) await this.delete(temporary).catch(() => undefined);
    }
  }

  private async delete(path: string, parameters?: Record<string, string>): Promise<void> {
    await this.client.call({ method: "DELETE", op: "DELETE", path, parameters });
  }

  /** Returns the versions in ascending order. */
  private async versionsOf(key: string): Promise<number[]> {
    const names = await this.namesIn(key);
    return names.flatMap((name) => (/^\d+$/.test(name) ? Number(name) : [])).sort((a, b) => a - b);
  }

  private async namesIn(key: string): Promise<string[]> {
    const path = this.pathOf(key);
    const { body, exception } = await this.client.call({
      method: "GET",
      op: "LISTSTATUS",
      path,
      expected: [NOT_FOUND],
    });
    if (exception) return [];
    const { FileStatuses } = this.parse<{ FileStatuses?: { FileStatus?: { pathSuffix: string }[] } }>(body);
    return FileStatuses?.FileStatus?.map(({ pathSuffix }) => pathSuffix) ?? [];
  }

  private parse<T>(body: Buffer): T {
    try {
      return JSON.parse(body.toString()) as T;
    } catch {
      throw new ConfigError(`${this.location} is not a WebHDFS server: its response is not JSON.`, { key: "hdfs.url" });
    }
  }
}
