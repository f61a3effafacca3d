// The brokers' second listener. The testkit and its services keep using the first one, on loopback, because an address that is
// advertised for the outside of a container cannot be reached from the inside.
import { formatAddress, splitAddress } from "@moldau/base";
import { isEveryAddress, type NodePlan } from "@moldau/host";
import type { TestClusterOptions } from "./api";
import { invalidArgument } from "./check-arguments";

export const EXTERNAL_LISTENER = "EXTERNAL";

const OWN_KEYS = ["listeners", "advertised.listeners", "listener.security.protocol.map"];
const ADDRESS = /^(\[[\da-f:.]+\]|[\w.-]+):[1-9]\d*$/i;
const PORT_MAX = 65_535;

export function checkExternalListener(options: TestClusterOptions): void {
  const { externalListener, externalAddresses, config = {} } = options;
  if (externalListener === undefined) {
    if (externalAddresses !== undefined) throw new Error("the option externalAddresses needs externalListener");
    return;
  }
  checkAddress("externalListener", externalListener);
  if (options.advertise === "ports") throw new Error('the option externalListener needs advertise: "self"');
  const conflicting = options.clientListener === undefined ? OWN_KEYS.find((key) => key in config) : "clientListener";
  if (conflicting !== undefined)
    throw new Error(`the option externalListener chooses the listeners; omit it, or ${conflicting}`);
}

/** Adds the listener to the brokers. It has the security protocol of their first listener. */
export function withExternalListener(plans: readonly NodePlan[], options: TestClusterOptions): readonly NodePlan[] {
  if (options.externalListener === undefined) return plans;
  const { host, port } = splitAddress(options.externalListener);
  const listening = mapBrokers(plans, (listeners, index) => {
    const [protocol] = listeners.split(":");
    return {
      listeners: `${listeners},${EXTERNAL_LISTENER}://${formatAddress(host, port + index)}`,
      "listener.security.protocol.map": `${protocol}:${protocol},${EXTERNAL_LISTENER}:${protocol}`,
    };
  });
  const ownHost = isEveryAddress(host) ? "127.0.0.1" : host;
  const ownAddresses = plans.filter(isBroker).map((_, index) => formatAddress(ownHost, port + index));
  return withExternalAddresses(listening, options.externalAddresses ?? ownAddresses);
}

/** Throws unless there is one valid address for each broker. */
export function withExternalAddresses(plans: readonly NodePlan[], addresses: readonly string[]): readonly NodePlan[] {
  const brokers = plans.filter(isBroker).length;
  if (addresses.length !== brokers || new Set(addresses).size !== brokers) {
    throw invalidArgument(
      `each of the ${brokers} brokers needs its own external address, but got: ${String(addresses)}`,
    );
  }
  for (const address of addresses) checkAddress("an external address", address);
  const unreachable = addresses.find((address) => isEveryAddress(splitAddress(address).host));
  if (unreachable !== undefined) {
    throw invalidArgument(
      `clients cannot connect to ${unreachable}; give a host that they can reach, such as 127.0.0.1`,
    );
  }
  return mapBrokers(plans, (listeners, index) => {
    const others = listeners.split(",").filter((listener) => !listener.startsWith(`${EXTERNAL_LISTENER}:`));
    return { "advertised.listeners": [...others, `${EXTERNAL_LISTENER}://${addresses[index]}`].join() };
  });
}

function mapBrokers(
  plans: readonly NodePlan[],
  settingsOf: (listeners: string, index: number) => Record<string, string>,
): NodePlan[] {
  const brokers = plans.filter(isBroker);
  return plans.map((plan) => {
    if (!isBroker(plan)) return plan;
    const settings = settingsOf(plan.config.get("listeners")!, brokers.indexOf(plan));
    return { ...plan, config: new Map([...plan.config, ...Object.entries(settings)]) };
  });
}

function isBroker({ role }: NodePlan): boolean {
  return role === "broker";
}

function checkAddress(subject: string, address: string): void {
  if (ADDRESS.test(address) && splitAddress(address).port <= PORT_MAX) return;
  throw invalidArgument(`${subject} must be host:port, such as 127.0.0.1:9092, but is ${address}`);
}
