import { type Admin, type ClientOptions, createAdmin } from "@moldau/client";
import { createRegistryClient } from "@moldau/serdes";
import { keyOf, type Resource } from "../planner/resource";
import type { Warn } from "../problems";
import { aclDriver, quotaDriver, userDriver } from "./access";
import { connectorDriver } from "./connectors";
import { once, type Target } from "./driver";
import { groupDriver, queueDriver } from "./groups";
import { openJsonApi, type ServiceAddress } from "./json-api";
import { OwnershipTopic } from "./ownership-topic";
import { SchemaDriver } from "./schemas";
import { type SecretKeys, secretKeysFrom } from "./secret-keys";
import { SqlDriver } from "./sql";
import { aliasDriver, offerDriver } from "./offers";
import { memberDriver, policyDriver, tenantDriver } from "./tenants";
import { topicDriver } from "./topics";

export const SERVICE_TITLES = { registry: "schema registry", sql: "SQL server", connect: "Connect worker" };
export type Service = keyof typeof SERVICE_TITLES;

export interface Addresses {
  readonly client: ClientOptions;
  readonly services: Partial<Record<Service, ServiceAddress>>;
  /** What to do if a service is needed, but has no address. */
  readonly remedy: (service: Service) => string;
}

/** The clients of one run. A service is contacted only if a resource needs it. */
export class Connection implements Target {
  readonly admin: Admin;
  readonly drivers: Target["drivers"] & { sql: SqlDriver };
  readonly ownerships: OwnershipTopic;
  readonly timeoutMs: number;
  private readonly secretKeysOf: SecretKeys;
  private readonly declared = new Map<string, Resource>();
  private readonly opened: { close(): void }[] = [];

  constructor({ client, services, remedy }: Addresses, warn: Warn) {
    const lazily = <T extends { close(): void }>(service: Service, open: (address: ServiceAddress) => T) =>
      once(() => {
        const address = services[service];
        if (address === undefined) throw new Error(`this needs a ${SERVICE_TITLES[service]}; ${remedy(service)}`);
        const api = open(address);
        this.opened.push(api);
        return api;
      });
    const apiOf = (service: Service) => lazily(service, (address) => openJsonApi(SERVICE_TITLES[service], address));
    const { declared } = this;
    const admin = (this.admin = createAdmin(client));
    const timeoutMs = (this.timeoutMs = client.timeoutMs ?? 30_000);
    const schemas = new SchemaDriver(
      lazily("registry", (address) => createRegistryClient({ ...address, timeoutMs })),
      declared,
    );
    this.ownerships = new OwnershipTopic(admin, client, warn);
    const connect = apiOf("connect");
    this.secretKeysOf = secretKeysFrom(connect);
    this.drivers = {
      tenant: tenantDriver(admin),
      member: memberDriver(admin),
      policy: policyDriver(admin, warn),
      topic: topicDriver(admin),
      offer: offerDriver(admin),
      alias: aliasDriver(admin),
      queue: queueDriver(admin, declared),
      group: groupDriver(admin),
      user: userDriver(admin, client, declared),
      quota: quotaDriver(admin),
      acl: aclDriver(admin, client),
      schema: schemas,
      sql: new SqlDriver(apiOf("sql"), { declared, schemas, timeoutMs, warn }),
      connector: connectorDriver(connect, warn),
    };
  }

  /** Lets the drivers resolve references between resources. */
  declare(resources: readonly Resource[]): void {
    for (const resource of resources) if (!resource.isUnmanaged) this.declared.set(keyOf(resource), resource);
  }

  /** Tells a plan which values of the connectors it must hide. */
  withSecretKeys(resources: readonly Resource[]): Promise<Resource[]> {
    const complete = async (each: Resource): Promise<Resource> =>
      each.type === "connector" && !each.isUnmanaged
        ? { ...each, secretKeys: await this.secretKeysOf(each.fields) }
        : each;
    return Promise.all(resources.map(complete));
  }

  async close(): Promise<void> {
    for (const api of this.opened) api.close();
    await Promise.all([this.ownerships.close(), this.admin.close()]);
  }
}
