// A cluster with its HTTP services, and requests to them.
import { eventually } from "../../../support/cluster";
import { placesFrom } from "../parts";
import { Moldau } from "../systems/moldau";
import { untilReady } from "../systems/ready";

const SERVICES = ["registry", "rest", "sql", "connect"] as const;
type Service = (typeof SERVICES)[number];

export interface Served {
  readonly system: Moldau;
  readonly urls: Readonly<Record<Service | "admin", string>>;
}

interface ServedOptions {
  readonly name: string;
  readonly port: string;
  readonly services: readonly Service[];
  /** Further options of `moldau up`. */
  readonly args?: readonly string[];
  /** The folder for CPU profiles. */
  readonly profiles?: string | undefined;
}

export async function startServed({ name, port, services, args = [], profiles }: ServedOptions): Promise<Served> {
  const place = placesFrom(port)(name, 0);
  const portOf = (service: Service) => place.adminPort + 1 + SERVICES.indexOf(service);
  const flags = SERVICES.flatMap((each) =>
    services.includes(each) ? `--${each}-port=${portOf(each)}` : `--no-${each}`,
  );
  const system = new Moldau(name, name, 1, [...flags, ...args], place, profiles);
  await system.prepare();
  system.launch();
  await untilReady(system);
  const ports = [["admin", place.adminPort], ...SERVICES.map((each) => [each, portOf(each)])];
  const urls = Object.fromEntries(ports.map(([each, at]) => [each, `http://127.0.0.1:${at}`])) as Served["urls"];
  for (const url of [`${urls.admin}/readyz`, ...services.map((each) => urls[each])])
    await eventually(() => request("GET", url), { timeoutMs: 120_000 });
  return { system, urls };
}

/** Resolves to the text of the response, and rejects unless it reports success. */
export async function request(method: string, url: string, body?: unknown, type = "application/json"): Promise<string> {
  const content = body === undefined ? {} : { body: JSON.stringify(body), headers: { "content-type": type } };
  const response = await fetch(url, { method, ...content });
  const text = await response.text();
  if (response.ok) return text;
  throw new Error(`${method} ${new URL(url).pathname} returned ${response.status}: ${text.slice(0, 200)}`);
}
