import { type Admin, type ClientOptions, createAdmin, createProducer, type Producer } from "@moldau/client";
import { createRegistryClient, type RegistryClient } from "@moldau/serdes";
import type { Caller } from "@moldau/services-kit";
import { kafkaPorts, type Ports } from "@moldau/sql-engine";
import type { NodeSettings } from "../options";
import { freshSender, type Send } from "./fresh-sender";

/** Clients with one user's credentials. They connect at their first use. */
export interface Clients {
  readonly admin: Admin;
  readonly producer: Producer;
  readonly send: Send;
  readonly registry: RegistryClient | undefined;
  readonly ports: Ports;
}

/** Longer than any request of a client lasts. */
const IDLE_MS = 120_000;
const CALLERS_MAX = 200;
const PRODUCER_BYTES_MAX = 4 * 1024 * 1024;
const CALLER_SCHEMA_BYTES_MAX = 1024 * 1024;

/** Statements act with their caller's credentials, so the cluster and the registry themselves enforce the ACLs. */
export class CallerClients {
  /** The clients with the server's own credentials. */
  readonly own: Clients;
  /** The clients of callers, in the order of their last use. */
  private readonly callers = new Map<string, { clients: Clients; usedAtMs: number }>();
  private readonly sweeping = setInterval(() => this.closeIdle(), IDLE_MS).unref();

  constructor(private readonly settings: NodeSettings) {
    const { client, registry, forwardsCredentials } = settings;
    const auth = registry?.auth ?? (forwardsCredentials ? client.sasl : undefined);
    this.own = clientsOf(client, registry && createRegistryClient({ ...registry, auth }));
  }

  /** Call it for each use, which keeps the clients open. */
  of({ key, client }: Caller): Clients {
    if (!this.settings.requiresAuthentication) return this.own;
    const clients = this.callers.get(key)?.clients ?? clientsOf(client, this.registryFor(client));
    this.callers.delete(key);
    this.callers.set(key, { clients, usedAtMs: performance.now() });
    if (this.callers.size > CALLERS_MAX) void this.remove(this.callers.keys().next().value!);
    return clients;
  }

  async close(): Promise<void> {
    clearInterval(this.sweeping);
    await Promise.all([...this.callers.keys()].map((key) => this.remove(key)));
    await this.closeClients(this.own);
    this.own.registry?.close();
  }

  private registryFor({ sasl }: ClientOptions): RegistryClient | undefined {
    const { registry, forwardsCredentials } = this.settings;
    if (registry === undefined || !forwardsCredentials) return this.own.registry;
    return createRegistryClient({ ...registry, auth: sasl, cacheBytesMax: CALLER_SCHEMA_BYTES_MAX });
  }

  private closeIdle(): void {
    for (const [key, { usedAtMs }] of this.callers) if (performance.now() - usedAtMs > IDLE_MS) void this.remove(key);
  }

  private remove(key: string): Promise<void> {
    const { clients } = this.callers.get(key)!;
    this.callers.delete(key);
    return this.closeClients(clients);
  }

  /** A running query may still hold a caller's registry client, whose idle connections end by themselves. */
  private async closeClients({ admin, producer }: Clients): Promise<void> {
    await Promise.allSettled([admin.close(), producer.close()]);
  }
}

function clientsOf(client: ClientOptions, registry: RegistryClient | undefined): Clients {
  const admin = createAdmin(client);
  const producer = createProducer({
    ...client,
    lingerMs: 0,
    bufferBytesMax: PRODUCER_BYTES_MAX,
    allowAutoTopicCreation: false,
  });
  return { admin, producer, send: freshSender(producer), registry, ports: kafkaPorts(admin, registry) };
}
