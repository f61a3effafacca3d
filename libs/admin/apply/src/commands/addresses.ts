import {
  CONNECT_WORKER,
  printPolicyWarnings,
  registryOptions,
  SCHEMA_REGISTRY,
  type Session,
  SQL_SERVER,
} from "@moldau/admin-kit";
import type { Addresses, Service } from "../cluster/connection";
import { type Warn, withoutRepeats } from "../problems";

export interface ServiceFlags {
  readonly registry?: string;
  readonly sqlServer?: string;
  readonly connect?: string;
  readonly trustServices?: boolean;
}

const SERVICES = {
  registry: { ...SCHEMA_REGISTRY, flag: "--registry", option: "registry" },
  sql: { ...SQL_SERVER, flag: "--sql-server", option: "sqlServer" },
  connect: { ...CONNECT_WORKER, flag: "--connect", option: "connect" },
} as const;

/**
 * The default addresses belong to the cluster on the default port of this machine. They are `assumed` only for that one, so that
 * a run never divides its resources between two clusters.
 */
export async function addressesOf(session: Session, flags: ServiceFlags): Promise<Addresses & { assumed: Service[] }> {
  const { terminal } = session;
  const target = await session.target();
  await terminal.reach(target.bootstrap);
  const isDefault = target.bootstrap.some((address) => /^(localhost|127\.0\.0\.1|\[::1\]):9092$/.test(address));
  const services: Addresses["services"] = {};
  const assumed: Service[] = [];
  for (const name of Object.keys(SERVICES) as Service[]) {
    const service = SERVICES[name];
    const given = flags[service.option];
    const isNamed = given || terminal.env[service.variable] || target.properties.has(`${service.prefix}url`);
    if (!isNamed) assumed.push(name);
    if (!isNamed && !isDefault) continue;
    const properties = new Map(target.properties);
    if (given && flags.trustServices) properties.set(`${service.prefix}url`, given);
    services[name] = await registryOptions({ ...target, properties }, given, terminal, service);
  }
  const remedy = (name: Service) =>
    `name it with ${SERVICES[name].flag} URL, or with ${SERVICES[name].prefix}url in the profile`;
  const client = { ...(await session.clientOptions()), onEvent: printPolicyWarnings(session.terminal) };
  return { client, services, assumed, remedy };
}

export function warningsOf({ terminal }: Session): Warn {
  return withoutRepeats((text) => void terminal.notes.write(`warning: ${text}\n`));
}
