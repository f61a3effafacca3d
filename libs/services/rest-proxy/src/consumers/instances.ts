import { type Exchange, type Caller, HttpError, isForwarded } from "@moldau/services-kit";
import { Code } from "../api/errors";
import type { Limits, RestProxyOptions } from "../options";
import { Instance, type InstanceSettings } from "./instance";
import type { PeerProxies } from "./peers";

/** A check costs nothing while the last authentication of the owner is recent. */
const CHECK_MS = 1_000;

/** The consumer instances of this proxy, and forwarding to the instances of other proxies. */
export class Instances {
  delivered = 0;
  forwarded = 0;
  private readonly own = new Map<string, Instance>();
  private readonly checking = setInterval(() => this.checkOwners(), CHECK_MS).unref();
  private isClosed = false;

  constructor(
    private readonly options: RestProxyOptions,
    private readonly limits: Limits,
    private readonly peers: PeerProxies | undefined,
  ) {}

  get size(): number {
    return this.own.size;
  }

  has(key: string): boolean {
    return this.own.has(key);
  }

  async create(caller: Caller, settings: InstanceSettings): Promise<void> {
    const { group, name } = settings;
    if (group === this.peers?.groupId) throw new HttpError(Code.UNAUTHORIZED, `${group} is the proxies' own group`);
    const key = await this.keyOf(caller, settings);
    await this.peers?.join();
    if (this.own.has(key)) throw exists(settings);
    const instance = this.add(key, caller, settings);
    try {
      // The instance is added before the peers are queried, so that if two proxies create the same name at once, at
      // least one sees the other.
      if ((await this.peers?.search(key))?.owner !== undefined) throw exists({ group, name });
    } catch (error) {
      await instance.close();
      throw error;
    }
  }

  /** Runs the work if this proxy owns the instance, and otherwise forwards the request to the owner. */
  async atOwner<T>(
    ctx: Exchange & { caller: Caller; raw: { bytes: Buffer } },
    work: (instance: Instance) => Promise<T>,
  ): Promise<T | undefined> {
    const { caller, params, request } = ctx;
    const key = await this.keyOf(caller, { group: params.group!, name: params.instance! });
    const instance = this.own.get(key);
    if (instance !== undefined) {
      instance.actAs(caller);
      return work(instance);
    }
    if (!isForwarded(request) && (await this.peers?.forward(key, ctx, ctx.raw.bytes))) {
      this.forwarded++;
      return undefined;
    }
    const why = `an instance ends after ${this.limits.instanceIdleMs / 1000} s without a request, and with its proxy`;
    throw new HttpError(Code.NO_INSTANCE, `Consumer instance not found: ${why}; create it again`);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.checking);
    await Promise.all([...this.own.values()].map((instance) => instance.close()));
  }

  private checkOwners(): void {
    for (const instance of this.own.values()) void instance.checkOwner();
  }

  private add(key: string, caller: Caller, given: InstanceSettings): Instance {
    if (this.isClosed) throw new HttpError(503, "the proxy is stopping");
    if (this.own.size >= this.limits.instancesMax) {
      const remedy = "delete unused ones, or raise moldau.consumer.instances.max";
      throw new HttpError(Code.TOO_MANY, `this proxy has ${this.own.size} consumer instances; ${remedy}`);
    }
    const { consumer: defaults, commitsByDefault = true, log } = this.options;
    const { offsetReset = defaults?.offsetReset ?? "earliest", isolation = defaults?.isolation ?? "read_committed" } =
      given;
    const settings = {
      ...defaults,
      ...given,
      offsetReset,
      isolation,
      commitsItself: given.commitsItself ?? commitsByDefault,
    };
    const instance = new Instance(caller, settings, {
      idleMs: this.limits.instanceIdleMs,
      onDelivered: (records) => void (this.delivered += records),
      onClosing: () => void this.own.delete(key),
      onProblem: ({ message }) => log?.("warn", message),
    });
    this.own.set(key, instance);
    return instance;
  }

  /** The user is part of the key, so one user's instances do not exist for another. */
  private async keyOf({ principal }: Caller, { group, name }: { group: string; name: string }): Promise<string> {
    return this.peers?.sign("instance", principal, group, name) ?? JSON.stringify([principal, group, name]);
  }
}

function exists({ group, name }: { group: string; name: string }): HttpError {
  return new HttpError(Code.INSTANCE_EXISTS, `group ${group} has a consumer instance ${name} already`);
}
