import {
  type Admin,
  createAdmin,
  createProducer,
  type OutgoingRecord,
  type Producer,
  type RecordPlace,
} from "@moldau/client";
import { type Caller, type Exchange, HttpError } from "@moldau/services-kit";
import { Code } from "./api/errors";
import type { RestProxyOptions } from "./options";
import { Schemas } from "./records/schemas";
import { withTraceContext } from "./records/trace-context";

const CALLERS_MAX = 500;
const IDLE_MS = 300_000;

/** The clients for one set of credentials. They connect at their first use. */
export class Clients {
  readonly admin: Admin;
  readonly schemas: Schemas;
  private producer: Producer | undefined;
  /** The span of the request whose record the producer is accepting. */
  private traceparent: string | undefined;
  private knownClusterId: string | undefined;

  constructor(
    private readonly caller: Caller,
    private readonly options: RestProxyOptions,
    private readonly records: ClientPool["records"],
  ) {
    this.admin = createAdmin(caller.client);
    this.schemas = new Schemas(options.registry, caller);
  }

  async clusterId(): Promise<string> {
    return (this.knownClusterId ??= (await this.admin.describeCluster()).clusterId);
  }

  /** Resolves when all in-sync replicas have the record. */
  async send(record: OutgoingRecord, exchange: Exchange): Promise<RecordPlace> {
    this.producer ??= createProducer({
      ...this.caller.client,
      ...this.options.producer,
      traceparent: () => this.traceparent,
    });
    try {
      this.traceparent = exchange.trace?.span?.traceparent;
      const sent = this.producer.send(withTraceContext(record, exchange));
      this.traceparent = undefined;
      const place = await sent;
      this.records.produced++;
      return place;
    } catch (error) {
      this.records.failed++;
      throw error;
    }
  }

  /** Never rejects: a record that fails is reported by its request. */
  async close(): Promise<void> {
    await Promise.allSettled([this.admin.close(), this.producer?.close(), this.schemas.close()]);
  }
}

/** Keeps each caller's clients between requests, so that the requests share connections and batches. */
export class ClientPool {
  readonly records = { produced: 0, failed: 0 };
  /** The least recently used first. */
  private readonly entries = new Map<string, { clients: Clients; requests: number; idle: NodeJS.Timeout }>();
  private isClosed = false;

  constructor(private readonly options: RestProxyOptions) {}

  async use<T>(caller: Caller, work: (clients: Clients) => Promise<T>): Promise<T> {
    if (this.isClosed) throw new HttpError(503, "the proxy is stopping");
    const entry = this.entries.get(caller.key) ?? this.create(caller);
    this.entries.delete(caller.key);
    this.entries.set(caller.key, entry);
    entry.requests++;
    try {
      return await work(entry.clients);
    } finally {
      entry.requests--;
      entry.idle.refresh();
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
    const all = [...this.entries.values()];
    this.entries.clear();
    for (const { idle } of all) clearTimeout(idle);
    await Promise.all(all.map(({ clients }) => clients.close()));
  }

  private create(caller: Caller) {
    if (this.entries.size >= CALLERS_MAX && ![...this.entries.keys()].some((key) => this.closeIfIdle(key))) {
      throw new HttpError(Code.TOO_MANY, `${CALLERS_MAX} users have requests in progress; try again, or add a proxy`);
    }
    const clients = new Clients(caller, this.options, this.records);
    return { clients, requests: 0, idle: setTimeout(() => this.closeIfIdle(caller.key), IDLE_MS).unref() };
  }

  private closeIfIdle(key: string): boolean {
    const entry = this.entries.get(key);
    if (entry?.requests !== 0) return false;
    this.entries.delete(key);
    clearTimeout(entry.idle);
    void entry.clients.close();
    return true;
  }
}
