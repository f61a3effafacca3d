import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import { isEveryAddress, UsageError } from "@moldau/host";
import { type Logger, writeStandard } from "@moldau/telemetry";
import type { TlsSettings } from "@moldau/tls";
import type { ServiceName, ServicePlan } from "./plan-services";
import { type Service, ServicePort } from "./service-port";

export interface ServiceEnvironment {
  readonly dataDir: string;
  readonly log: Logger;
  /** Resolves when the cluster is ready. */
  bootstrap(): Promise<string[]>;
  /** The claim of a token that names the user. */
  readonly subjectClaim?: string | undefined;
  /** Of a secure cluster: the server's certificate, its authority, and the administrator's login. */
  readonly secure: { tls: TlsSettings; ca: string; username: string; readPassword(): string } | undefined;
}

/** A service that waits for a broken cluster must not hold up its stop. */
const STOP_MS = 3_000;

/** The schema registry and the REST proxy of `moldau up`. */
export class HttpServices {
  /** Of those that listen; also in `DATA/run/NAME.url`. */
  readonly urls: Partial<Record<ServiceName, string>> = {};
  /** Defined if the next start gives the registry the same address. */
  lastingRegistryUrl: string | undefined;
  private readonly ports: ServicePort[] = [];

  constructor(private readonly around: ServiceEnvironment) {}

  /** @throws UsageError if a port that the user named cannot be had */
  async listen(plans: readonly ServicePlan[]): Promise<void> {
    const { secure, log } = this.around;
    this.removeFiles();
    for (const plan of plans) {
      const { name, host } = plan;
      const onProblem = ({ message }: Error): void => log.warn(`${name}: ${message}`);
      const port = new ServicePort({
        tls: secure?.tls,
        onProblem,
        ...(name === "registry"
          ? { open: () => this.openRegistry() }
          : { open: () => this.openRest(onProblem), requestMs: 0 }),
      });
      this.ports.push(port);
      const reachable = isEveryAddress(host) ? "127.0.0.1" : host.includes(":") ? `[${host}]` : host;
      const bound = await bind(port, plan);
      this.urls[name] = `${secure ? "https" : "http"}://${reachable}:${bound}`;
      if (name === "registry" && bound === plan.port) this.lastingRegistryUrl = this.urls[name];
      writeFileSync(this.fileOf(name), `${this.urls[name]}\n`);
    }
  }

  /** On standard error, since scripts read the ready line from standard output. */
  announce(): void {
    const all = Object.entries(this.urls).map(([name, url]) => `${name}=${url}`);
    if (all.length > 0) writeStandard(2, `http: ${all.join(" ")}\n`);
  }

  async stop(): Promise<void> {
    this.removeFiles();
    await Promise.race([Promise.all(this.ports.map((port) => port.close())), delay(STOP_MS, 0, { ref: false })]);
  }

  private async openRegistry(): Promise<Service> {
    const { secure, log } = this.around;
    const { openRegistry } = await import("@moldau/schema-registry");
    // The password is read at each attempt, so a changed one needs no restart of the cluster.
    const sasl =
      secure && ({ mechanism: "SCRAM-SHA-512", username: secure.username, password: secure.readPassword() } as const);
    return openRegistry({
      client: { ...(await this.client("moldau-registry")), sasl },
      url: this.urls.registry!,
      tls: secure?.tls,
      subjectClaim: this.around.subjectClaim,
      nodeName: "moldau-up",
      log: (level, message) => log[level](`registry: ${message}`),
    }).catch((error: Error & { code?: unknown }) => {
      if (secure === undefined || error.code !== KafkaError.SASL_AUTHENTICATION_FAILED) throw error;
      throw new Error(
        `the cluster rejected the registry's own password; write the current password of ${secure.username} to security/${secure.username}/password in the data directory`,
        { cause: error },
      );
    });
  }

  /** The proxy has no login of its own: it does everything with its callers'. */
  private async openRest(onProblem: (problem: Error) => void): Promise<Service> {
    const { openRestProxy } = await import("@moldau/rest-proxy");
    const client = await this.client("moldau-rest");
    const { registry: url } = this.urls;
    const registry = url === undefined ? undefined : { url, tls: client.tls };
    const authentication = { required: this.around.secure !== undefined, subjectClaim: this.around.subjectClaim };
    return openRestProxy({ client, authentication, registry, onProblem });
  }

  private async client(clientId: string) {
    const { secure } = this.around;
    return { bootstrap: await this.around.bootstrap(), clientId, tls: secure && { ca: secure.ca } };
  }

  private fileOf(name: ServiceName): string {
    return join(this.around.dataDir, "run", `${name}.url`);
  }

  private removeFiles(): void {
    for (const name of ["registry", "rest"] as const) rmSync(this.fileOf(name), { force: true });
  }
}

async function bind(port: ServicePort, plan: ServicePlan): Promise<number> {
  const { name, host } = plan;
  try {
    return await port.listen(host, plan.port);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === "EADDRINUSE" ? `port ${plan.port} is in use` : message;
    const remedy = `choose one with --${name}-port, or use --no-${name}`;
    if (plan.isNamed || plan.port === 0) throw new UsageError(`${why}; ${remedy}`);
    writeStandard(
      2,
      `note: ${why}, so the ${name === "rest" ? "REST proxy" : "schema registry"} uses a free port; ${remedy}\n`,
    );
    return bind(port, { ...plan, port: 0 });
  }
}
