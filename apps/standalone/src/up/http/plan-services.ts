import { formatAddress } from "@moldau/base";
import { type Config, listenerSecurity } from "@moldau/config";
import { isForControllers, isEveryAddress, parseListeners, UsageError } from "@moldau/host";

/**
 * The HTTP services of `moldau up`. Where an optional service cannot be served safely, it is left out with a note, unless the
 * user has named its port. The other services make the start fail.
 */
export const services = {
  registry: { title: "schema registry", port: 8081, command: "registry", isOptional: false },
  rest: { title: "REST proxy", port: 8082, command: "rest", isOptional: false },
  sql: { title: "SQL server", port: 8088, command: "sql server", isOptional: true },
  connect: { title: "Connect worker", port: 8083, command: "connect worker", isOptional: true },
};

export type ServiceName = keyof typeof services;
export const serviceNames = Object.keys(services) as ServiceName[];

/** The command-line flags of the services. A port is undefined for the default, and false for a service that is switched off. */
export interface ServiceFlags extends Record<ServiceName, number | false | undefined> {
  readonly host: string;
  /** Another option depends on the SQL server, so it is not optional. */
  readonly needsSql?: boolean;
}

export interface ServicePlan {
  readonly name: ServiceName;
  readonly host: string;
  readonly port: number;
  /** Whether the user named the port: then the start fails if it is taken. */
  readonly isNamed: boolean;
}

export interface PlannedServices {
  readonly plans: readonly ServicePlan[];
  /** Names the services that were left out although they are not switched off, with the cause and the remedy. */
  readonly omission?: string | undefined;
}

const KAFKA_PORT = 9092;

/**
 * Which HTTP services a local cluster gets, and where. They are never more open than the cluster.
 * @throws UsageError
 */
export function planServices(
  serviceFlags: ServiceFlags,
  { gateway, isSecure }: { gateway: Config; isSecure: boolean },
): PlannedServices {
  const { host } = serviceFlags;
  const listeners = parseListeners("listeners", gateway.list("listeners")).filter(
    ({ name }) => name !== "RPC" && !isForControllers(gateway, name),
  );
  // Only a cluster on port 9092 gets the default ports of the services. Any other cluster gets free ports.
  const usesDefaultPorts = listeners.some(({ port }) => port === KAFKA_PORT);
  const plans = serviceNames.flatMap((name) => {
    const requestedPort = serviceFlags[name];
    return requestedPort === false
      ? []
      : [
          {
            name,
            host,
            port: requestedPort ?? (usesDefaultPorts ? services[name].port : 0),
            isNamed: requestedPort !== undefined,
          },
        ];
  });
  const isWanted = ({ name, isNamed }: ServicePlan) => isNamed || (name === "sql" && serviceFlags.needsSql === true);
  const required = plans.filter((plan) => isWanted(plan) || !services[plan.name].isOptional);
  const expected = isSecure ? "SASL_SSL" : "PLAINTEXT";
  const hasCustomSecurity = listeners.some(({ name }) => listenerSecurity(gateway, name).protocol !== expected);
  if (hasCustomSecurity) {
    const name = required.find((plan) => isWanted(plan) || !isLocal(host))?.name;
    if (name === undefined) {
      const commands = plans.map((plan) => `moldau ${services[plan.name].command}`).join(", ");
      return omitted(
        plans,
        `the cluster has custom security settings; run each with --command-config FILE: ${commands}`,
      );
    }
    throw new UsageError(
      "this cluster has custom security settings, so its HTTP services must be configured separately: " +
        `run moldau ${services[name].command} --command-config FILE`,
    );
  }
  if (isLocal(host)) return { plans };
  if (required.length === 0) {
    const flags = plans.map(({ name }) => `--${name}-port`).join(", ");
    return omitted(plans, `--http-host ${host} would expose them to other machines; to accept that, add ${flags}`);
  }
  if (!listeners.some((listener) => isEveryAddress(listener.host) || listener.host === host)) {
    throw new UsageError(
      `--http-host ${host}: the cluster itself does not listen there; add -o listeners=${expected}://${formatAddress(host, KAFKA_PORT)}`,
    );
  }
  if (!isSecure && gateway.string("authorizer.class.name") !== "") {
    throw new UsageError(
      `--http-host ${host}: other machines would gain the permissions that ACLs grant to this host; omit the option`,
    );
  }
  return { plans };
}

function omitted(plans: readonly ServicePlan[], cause: string): PlannedServices {
  if (plans.length === 0) return { plans };
  const titles = plans.map(({ name }) => services[name].title).join(", ");
  return { plans: [], omission: `some HTTP services (${titles}) are not started, because ${cause}` };
}

/** Warns of services without authentication, because SQL and Connect give a caller more than access to records. */
export function exposureWarning(plans: readonly ServicePlan[]): string | undefined {
  const exposed = plans.filter(({ name, host }) => services[name].isOptional && !isLocal(host));
  if (exposed.length === 0) return undefined;
  const titles = exposed.map(({ name }) => services[name].title).join(" and the ");
  return (
    `--http-host ${exposed[0]!.host} also exposes the ${titles} without authentication, ` +
    "so other machines can run their own work on this one; " +
    `add --secure, or ${exposed.map(({ name }) => `--no-${name}`).join(" ")}`
  );
}

function isLocal(host: string): boolean {
  return /^(?:127(?:\.\d+){3}|::1|localhost)$/.test(host);
}
