import { formatAddress } from "@moldau/base";
import { type Config, listenerSecurity } from "@moldau/config";
import { isForControllers, isEveryAddress, parseListeners, UsageError } from "@moldau/host";

export type ServiceName = "registry" | "rest";

/** What the command line says. A port is undefined for the default, and false for a service that is switched off. */
export interface ServiceFlags extends Record<ServiceName, number | false | undefined> {
  readonly host: string;
}

export interface ServicePlan {
  readonly name: ServiceName;
  readonly host: string;
  readonly port: number;
  /** Whether the user named the port: then the start fails if it is taken. */
  readonly isNamed: boolean;
}

const KAFKA_PORT = 9092;
const usualPorts = { registry: 8081, rest: 8082 };

/**
 * Which HTTP services a local cluster gets, and where. They are never more open than the cluster.
 * @throws UsageError
 */
export function planServices(
  wishes: ServiceFlags,
  { gateway, isSecure }: { gateway: Config; isSecure: boolean },
): ServicePlan[] {
  const { host } = wishes;
  const listeners = parseListeners("listeners", gateway.list("listeners")).filter(
    ({ name }) => name !== "RPC" && !isForControllers(gateway, name),
  );
  // The usual ports belong to the cluster with Kafka's usual port.
  const isUsual = listeners.some(({ port }) => port === KAFKA_PORT);
  const plans = (["registry", "rest"] as const).flatMap((name) => {
    const wish = wishes[name];
    return wish === false
      ? []
      : [{ name, host, port: wish ?? (isUsual ? usualPorts[name] : 0), isNamed: wish !== undefined }];
  });
  const expected = isSecure ? "SASL_SSL" : "PLAINTEXT";
  if (listeners.some(({ name }) => listenerSecurity(gateway, name).protocol !== expected)) {
    const name = plans.find(({ isNamed }) => isNamed || !isLocal(host))?.name;
    if (name === undefined) return [];
    throw new UsageError(
      "this cluster has custom security settings, so its HTTP services must be " +
        `configured separately: run moldau ${name} --command-config FILE`,
    );
  }
  if (isLocal(host) || plans.length === 0) return plans;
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
  return plans;
}

function isLocal(host: string): boolean {
  return /^(?:127(?:\.\d+){3}|::1|localhost)$/.test(host);
}
