// Finds the proxy that owns a consumer instance. Callers choose instance names, so a name cannot identify the owner.
//
// A proxy with instances joins a group, with its URL as the client id. Other proxies list the members and query each
// for the instance. A forwarded request carries the caller's password, and many users may join any group. A URL is
// therefore used only if it is signed with the proxies' secret, and the owner proves again that it knows the secret
// before it receives the request.
import { createHmac, randomUUID, scrypt, timingSafeEqual } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { BoundedMap, KafkaError } from "@moldau/base";
import { type Admin, type ClientOptions, type Consumer, createConsumer, KafkaClientError } from "@moldau/client";
import { type Exchange, type Forwarder, HttpError } from "@moldau/services-kit";
import type { PeerOptions } from "../options";
import { READ_WAIT_MS_MAX } from "./instance";

export const OWNER_PATH = "/internal/instances";
export const DEFAULT_GROUP_ID = "moldau-rest-proxy";
/** How long a query waits for a proxy that has failed. */
const SESSION_MS = 10_000;
const PEER_TIMEOUT_MS = 3_000;
const JOIN_MS = 30_000;
const RETRY_MS = 1_000;
const OWNERS_MAX = 10_000;

interface PeerDependencies {
  /** Uses the proxy's own credentials. */
  readonly client: ClientOptions;
  readonly admin: Admin;
  readonly forwarder: Forwarder;
}

export class PeerProxies {
  readonly groupId: string;
  private key: Promise<Buffer> | undefined;
  private member: Consumer | undefined;
  private memberFailure: Error | undefined;
  /** The last known owner of each instance, which is queried first. */
  private readonly owners = new BoundedMap<string, string>(OWNERS_MAX);
  private isClosed = false;

  constructor(
    private readonly options: PeerOptions & { secret: string },
    private readonly dependencies: PeerDependencies,
  ) {
    this.groupId = options.groupId ?? DEFAULT_GROUP_ID;
  }

  async sign(purpose: "member" | "instance" | "owner", ...parts: string[]): Promise<string> {
    const key = await (this.key ??= this.deriveKey());
    const message = JSON.stringify([purpose, ...parts]);
    return createHmac("sha256", key).update(message).digest("base64url");
  }

  /** The response to a peer that looks for an instance of this proxy. */
  proof(nonce: string): Promise<string> {
    return this.sign("owner", this.options.url, nonce);
  }

  /** Resolves when the others can find this proxy. That is before the group's rebalance has ended. */
  async join(): Promise<void> {
    const { url } = this.options;
    const clientId = `${url} ${await this.sign("member", url)}`;
    const deadlineMs = performance.now() + JOIN_MS;
    this.memberFailure = undefined;
    while (!this.isClosed) {
      this.member ??= this.startMember(clientId);
      if ((await this.members()).includes(url)) return;
      if (this.memberFailure !== undefined || performance.now() > deadlineMs) throw this.unusable(this.memberFailure);
      await delay(25);
    }
  }

  /** Queries all other proxies. `failure` is the reason why one of them could not be queried. */
  async search(key: string): Promise<{ owner?: string; failure?: Error }> {
    const others = (await this.members()).filter((url) => url !== this.options.url);
    let failure: Error | undefined;
    return new Promise((resolve) => {
      const queries = others.map((url) =>
        this.has(url, key).then(
          (isOwner) => isOwner && resolve({ owner: url }),
          (error: Error) => (failure = error),
        ),
      );
      void Promise.all(queries).then(() => resolve({ failure }));
    });
  }

  /** Forwards a request to the instance's owner. Returns false if no proxy has the instance. */
  async forward(key: string, call: Exchange, body: Buffer): Promise<boolean> {
    const last = this.owners.get(key);
    const isStillThere = last !== undefined && (await this.has(last, key).catch(() => false));
    const { owner, failure } = isStillThere ? { owner: last, failure: undefined } : await this.search(key);
    this.owners.delete(key);
    if (failure !== undefined) {
      const message = `a proxy that may own this instance does not respond: ${failure.message}`;
      throw new HttpError(503, message, { "retry-after": "2" });
    }
    if (owner === undefined) return false;
    this.owners.set(key, owner);
    await this.dependencies.forwarder.forward(call, { to: owner, body, timeoutMs: 2 * READ_WAIT_MS_MAX });
    return true;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.dependencies.forwarder.close();
    await this.member?.close();
  }

  /** Asks a proxy whether it has the instance. It must prove its identity by signing a nonce. */
  private async has(url: string, key: string): Promise<boolean> {
    const nonce = randomUUID();
    const { status, text } = await this.dependencies.forwarder.get(
      `${url}${OWNER_PATH}/${key}?nonce=${nonce}`,
      PEER_TIMEOUT_MS,
    );
    if (status === 204) return false;
    if (status === 200 && isSame(text, await this.sign("owner", url, nonce))) return true;
    throw new Error(`${url} responds with ${status}, and is not the proxy that advertises this address`);
  }

  private async members(): Promise<string[]> {
    const [group] = await this.dependencies.admin.describeGroups([this.groupId]).catch((error: Error) => {
      throw this.unusable(error);
    });
    const urls = new Set<string>();
    for (const { clientId } of group!.members) {
      const [url = "", signature = ""] = clientId.split(" ");
      if (isSame(signature, await this.sign("member", url))) urls.add(url);
    }
    return [...urls];
  }

  private startMember(clientId: string): Consumer {
    const { groupId } = this;
    const member = createConsumer({ ...this.dependencies.client, clientId, groupId, sessionTimeoutMs: SESSION_MS });
    const stay = async (): Promise<void> => {
      await member.subscribe([]);
      while (!this.isClosed) {
        await member.poll(SESSION_MS).catch((error: Error) => {
          this.memberFailure = error;
          return delay(RETRY_MS, undefined, { ref: false });
        });
      }
    };
    stay().catch((error: Error) => (this.memberFailure = error));
    return member;
  }

  /** The secret may be a password, and signatures are public: scrypt makes guessing expensive. */
  private async deriveKey(): Promise<Buffer> {
    try {
      const { clusterId } = await this.dependencies.admin.describeCluster();
      return (await promisify(scrypt)(this.options.secret, `${clusterId} ${this.groupId}`, 32)) as Buffer;
    } catch (error) {
      this.key = undefined;
      throw this.unusable(error as Error);
    }
  }

  /** Returns an error with status 503 instead of 401 or 403, because the caller's own credentials are valid. */
  private unusable(cause: Error | undefined): HttpError {
    const isDenied = cause instanceof KafkaClientError && cause.code === KafkaError.GROUP_AUTHORIZATION_FAILED;
    const remedy = "allow its user to read that group, or set moldau.peers.enable=false for a single proxy";
    const why = isDenied ? remedy : (cause?.message ?? "it did not become a member in time");
    return new HttpError(503, `the proxy cannot meet the other proxies in group ${this.groupId}: ${why}`);
  }
}

function isSame(given: string, expected: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(expected)];
  return a.length === b.length && timingSafeEqual(a, b);
}
