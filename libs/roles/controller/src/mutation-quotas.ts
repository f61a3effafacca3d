import type { Clock } from "@moldau/base";
import type { Config } from "@moldau/config";
import { MutationQuotas, type QuotaEntry, QuotaKey } from "@moldau/quotas";
import type { Metrics } from "@moldau/telemetry";
import type { Tenant } from "@moldau/extensions";
import { tenantsOf } from "@moldau/tenants";
import type { Mutations } from "./handle/controller-api";
import type { MetadataLog } from "./metadata/metadata-log";

/**
 * The controller mutation quotas, which limit how many partitions a client creates and deletes. The active controller counts them for all
 * gateways. As in Kafka, a controller that becomes active starts with full token buckets. Source: KIP-599.
 */
export function startMutationQuotas(options: {
  config: Pick<Config, "number">;
  metadata: Pick<MetadataLog, "onChange">;
  clock: Pick<Clock, "monotonicMs">;
  metrics: Metrics;
}): Mutations {
  const { config, metadata, clock, metrics } = options;
  const window = {
    samples: config.number("controller.quota.window.num"),
    sampleMs: config.number("controller.quota.window.size.seconds") * 1000,
  };
  const quotas = new MutationQuotas(window);
  const ofTenants = new MutationQuotas(window);
  let tenants: ReadonlyMap<string, Tenant> | undefined;
  metadata.onChange((delta) => {
    if (tenants !== tenantsOf(delta.after)) {
      tenants = tenantsOf(delta.after);
      ofTenants.update(tenantEntries(tenants));
    }
    if (delta.clientQuotasChanged) quotas.update(delta.after.clientQuotas.values());
  });
  const gauge = (name: string, help: string, read: (reading: { rate: number; tokens: number | undefined }) => number) =>
    metrics.gauge(`kafka_server_controllermutation_${name}`, help, ["user", "client_id"], () =>
      [...quotas.readings(clock.monotonicMs())].map((reading) => [[reading.user, reading.clientId], read(reading)]),
    );
  gauge("mutation_rate", "Partitions that a client creates and deletes per second.", ({ rate }) => rate);
  gauge(
    "tokens",
    "Partitions that a client may still create or delete now; negative while it is throttled.",
    ({ tokens }) => tokens ?? Infinity,
  );
  return {
    of(client, { version, strictSince }) {
      const request = { strict: version >= strictSince, nowMs: clock.monotonicMs() };
      const applying = [quotas.of(client, request)];
      if (client.tenant !== undefined) applying.push(ofTenants.of({ user: client.tenant, clientId: null }, request));
      return {
        admit: (partitions) => applying.every((quota) => quota.admits(partitions, clock.monotonicMs())),
        throttleTimeMs: () => Math.max(...applying.map((quota) => quota.throttleTimeMs(clock.monotonicMs()))),
      };
    },
  };
}

/** All users of a tenant share its limit, as the clients of one user share a quota. */
function* tenantEntries(tenants: ReadonlyMap<string, Tenant>): Generator<QuotaEntry> {
  for (const { name, limits } of tenants.values()) {
    if (limits.mutationRate === undefined) continue;
    yield {
      entity: new Map([["user", name]]),
      values: new Map([[QuotaKey.CONTROLLER_MUTATION_RATE, limits.mutationRate]]),
    };
  }
}
