import { define, type ConfigDefinition, splitList } from "./definition";

function advertiseMap(value: string): string | undefined {
  const wrong = splitList(value).find((item) => !/^[\w.-]+:(ports|sni)$/.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not LISTENER:ports or LISTENER:sni`;
}

function hostPattern(value: string): string | undefined {
  return /^[a-z0-9.-]*\{id\}[a-z0-9.-]*$/i.test(value.replace("{host}", "host"))
    ? undefined
    : `"${value}" is not a host name with one {id} in it, e.g. kafka-{id}.example.org`;
}

function passwordsByName(value: string): string | undefined {
  const problem = 'expected a JSON object such as {"alice":"secret"}';
  try {
    const isValid = ([name, password]: [string, unknown]) =>
      name !== "" && typeof password === "string" && password !== "";
    return value === "" || (value.startsWith("{") && Object.entries(JSON.parse(value) as object).every(isValid))
      ? undefined
      : problem;
  } catch {
    return problem;
  }
}

/** Keys for processes that an orchestrator starts, probes and stops, and for gateways behind load balancers. */
export const deploymentRows: readonly ConfigDefinition[] = [
  define(
    "int",
    "moldau.node.id.base",
    -1,
    "Without node.id, the id is this plus the number at the end of the host name, such as the ordinal of a StatefulSet's pod; -1 for none.",
    { min: -1 },
  ),
  define(
    "int",
    "moldau.shutdown.timeout.ms",
    10_000,
    "How long a clean stop may take; then the process ends with status 1. Keep it within the grace period of its supervisor.",
    { min: 2_000 },
  ),
  define(
    "long",
    "moldau.ready.isr.timeout.ms",
    0,
    "How long after its registration a broker's /readyz waits until its own replicas are in sync, which makes it a gate for rolling restarts; 0 for not at all, -1 for no limit.",
    { min: -1 },
  ),
  define(
    "password",
    "moldau.controller.initial.users",
    null,
    "The first users of a new cluster, as a JSON object of names and passwords. Ignored once the cluster exists.",
    { check: passwordsByName },
  ),
  define(
    "string",
    "moldau.controller.initial.users.dir",
    "",
    "Folder with the first users of a new cluster: a file for each, named after the user, with the password in it. Ignored once the cluster exists.",
  ),
  define(
    "list",
    "moldau.advertise.map",
    "",
    "Further listeners of a gateway under moldau.advertise=ports or sni, each with its own kind of addresses, e.g. EXTERNAL:sni. moldau.advertise is for the first listener.",
    { check: advertiseMap },
  ),
  define(
    "string",
    "moldau.advertise.sni.host",
    "node-{id}.{host}",
    "Host name of a node under moldau.advertise=sni: {id} is its id, {host} the listener's advertised host.",
    { check: hostPattern },
  ),
];
