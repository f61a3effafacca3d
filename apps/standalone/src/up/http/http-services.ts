import { rmSync, writeFileSync } from "node:fs";
import type { AddressInfo, Server } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import { isEveryAddress, UsageError } from "@moldau/host";
import type { Log, ServiceIdentity } from "@moldau/services-kit";
import {
  type AuditLog,
  auditServiceLine,
  type Logger,
  ServiceTracing,
  type Tracing,
  writeStandard,
} from "@moldau/telemetry";
import { within } from "@moldau/timers";
import type { SecureCluster } from "../secure/secure-cluster";
import { CONNECT_CONFIG_TOPIC, type ConnectFlags, connectGroupOf, openConnect, type Traces } from "./open-connect";
import { type ServiceName, serviceNames, type ServicePlan, services } from "./plan-services";
import { listenForPostgres } from "./postgres-port";
import { type Service, ServicePort, type ServicePortOptions } from "./service-port";
import { isRestoreUnfinished, StoredWork } from "./stored-work";

export interface SqlFlags {
  readonly functionsDir: string | undefined;
  readonly memoryMb: number | undefined;
  readonly postgresPort?: number | undefined;
}

export interface ServiceEnvironment {
  readonly dataDir: string;
  /** The log directories of the brokers. */
  readonly logDirs?: readonly string[];
  /** Further DNS names that `Host` may have. */
  readonly names?: readonly string[] | undefined;
  readonly servesTenants?: boolean | undefined;
  readonly sql?: SqlFlags;
  readonly log: Logger;
  readonly audit?: AuditLog | undefined;
  readonly tracing?: Tracing;
  /** Resolves when the cluster is ready. */
  bootstrap(): Promise<string[]>;
  /** The claim of a token that names the user. */
  readonly subjectClaim?: string | undefined;
  readonly connect?: ConnectFlags;
  readonly traces?: Traces;
  readonly secure: SecureCluster["forServices"] | undefined;
}

/** A service that waits for a broken cluster must not hold up its stop. */
const STOP_MS = 3_000;
const WORK_CHECK_MS = 2_000;

/** How a service is opened. Its code must be loaded by `open` alone. */
interface Launch extends Pick<ServicePortOptions, "requestMs" | "http2"> {
  /** A topic that the service creates when it gets work that must continue after a restart. */
  readonly workTopic?: string;
  /** What the service's own reports call it. A report of a failed start must use the same names, so that they replace it. */
  identity(): ServiceIdentity | Promise<ServiceIdentity>;
  /** The service calls `onWork` with whether it has such work, whenever that changes. */
  open(events: { onWork(hasWork: boolean): void }): Promise<Service>;
}

/**
 * The HTTP services of `moldau up`: the schema registry, the REST proxy, SQL and Connect. Their ports listen from the start,
 * but a service is loaded and opened only by its first request. One that has stored work, such as queries or connectors, is
 * opened without a request and kept open.
 */
export class HttpServices {
  /** The URLs of the services that listen, which are also in `DATA/run/NAME.url`. */
  readonly urls: Partial<Record<ServiceName, string>> = {};
  postgresUrl: string | undefined;
  /** Defined if the next start gives the registry the same address. */
  lastingRegistryUrl: string | undefined;
  private readonly ports: ServicePort[] = [];
  /** The services that are not kept open yet, each with a check for stored work. */
  private readonly dormant = new Map<ServicePort, () => boolean>();
  private postgresPort: Server | undefined;
  private workChecks: NodeJS.Timeout | undefined;
  private readonly launches: Record<ServiceName, Launch> = {
    registry: {
      identity: () => ({ kind: "registry", groupId: "schema-registry", instance: this.urls.registry! }),
      open: () => this.openRegistry(),
    },
    rest: {
      identity: () => ({ kind: "rest-proxy", groupId: "moldau-rest-proxy", instance: hostname() }),
      open: () => this.openRest(),
      requestMs: 0,
    },
    sql: {
      identity: () => ({ kind: "sql", groupId: "_moldau-sql-default_-servers", instance: this.urls.sql! }),
      open: ({ onWork }) => this.openSql(onWork),
      workTopic: "_moldau-sql-default_-commands",
      requestMs: 0,
      http2: true,
    },
    connect: {
      identity: async () => ({
        kind: "connect",
        groupId: await connectGroupOf(this.environment.connect),
        instance: this.urls.connect!,
      }),
      open: ({ onWork }) => this.openConnect(onWork),
      workTopic: CONNECT_CONFIG_TOPIC,
    },
  };

  constructor(private readonly environment: ServiceEnvironment) {}

  /** @throws UsageError if a port that the user specified is not available */
  async listen(plans: readonly ServicePlan[]): Promise<void> {
    const { secure, log, dataDir, logDirs = [] } = this.environment;
    this.removeFiles();
    for (const plan of plans) {
      const { name, host } = plan;
      const onProblem = ({ message }: Error): void => log.warn(`${name}: ${message}`);
      const launch = this.launches[name];
      const work = new StoredWork(join(dataDir, name), onProblem);
      const onWork = (hasWork: boolean): void => {
        work.record(hasWork);
        if (hasWork) port.keepOpen();
      };
      const open = () => this.unlessStandby(name, () => launch.open({ onWork }));
      const onFailedStart = (error: Error): void => void this.reportFailedStart(name, error).catch(onProblem);
      const port: ServicePort = new ServicePort({ ...launch, tls: secure?.tls, onProblem, open, onFailedStart });
      const { workTopic } = launch;
      if (workTopic !== undefined) this.dormant.set(port, () => work.mayExist(workTopic, logDirs));
      this.ports.push(port);
      const hostInUrl = host.includes(":") ? `[${host}]` : host;
      const reachable = isEveryAddress(host) ? "127.0.0.1" : hostInUrl;
      const bound = await bind(port, plan);
      this.urls[name] = `${secure ? "https" : "http"}://${reachable}:${bound}`;
      if (name === "registry" && bound === plan.port) this.lastingRegistryUrl = this.urls[name];
      writeFileSync(this.fileOf(name), `${this.urls[name]}\n`);
      const postgresPort = name === "sql" ? this.environment.sql?.postgresPort : undefined;
      if (postgresPort === undefined) continue;
      this.postgresPort = await listenForPostgres({ host, port: postgresPort }, port, onProblem);
      this.postgresUrl = `postgresql://${reachable}:${(this.postgresPort.address() as AddressInfo).port}/moldau`;
    }
  }

  /** Opens the services that have stored work, now and when a restore brings some. Call it when the cluster is ready. */
  resume(): void {
    const openWithWork = (mayOpen: () => boolean): void => {
      for (const [port, hasWork] of this.dormant) {
        if (!hasWork() || !mayOpen()) continue;
        this.dormant.delete(port);
        port.keepOpen();
      }
    };
    const { logDirs = [] } = this.environment;
    openWithWork(() => true);
    this.workChecks = setInterval(() => openWithWork(() => !isRestoreUnfinished(logDirs)), WORK_CHECK_MS).unref();
  }

  /**
   * Prints the URLs to standard error, since scripts read the ready line from standard output. The optional services have their own
   * line, because scripts match the whole first one.
   */
  announce(): void {
    for (const isOptional of [false, true]) {
      const names = serviceNames.filter((name) => name in this.urls && services[name].isOptional === isOptional);
      if (names.length > 0) writeStandard(2, `http: ${names.map((name) => `${name}=${this.urls[name]}`).join(" ")}\n`);
    }
    if (this.postgresUrl) writeStandard(2, `postgres: ${this.postgresUrl}\n`);
  }

  async stop(): Promise<void> {
    clearInterval(this.workChecks);
    this.postgresPort?.close();
    this.removeFiles();
    await within(STOP_MS, Promise.all(this.ports.map((port) => port.close())), 0);
  }

  /** A standby cluster holds a mirrored copy of the service's work, which must not run there until the standby takes over. */
  private async unlessStandby(name: ServiceName, open: () => Promise<Service>): Promise<Service> {
    const topic = this.launches[name].workTopic;
    if (topic === undefined) return open();
    const { openUnlessStandby } = await import("@moldau/services-kit");
    return openUnlessStandby(
      { client: await this.ownClient(`moldau-${name}`), topic, log: this.telemetryOf(name).log },
      open,
    );
  }

  /** A service that cannot start sends no reports, so health would not know of it. */
  private async reportFailedStart(name: ServiceName, error: Error): Promise<void> {
    const { reportFailedStart } = await import("@moldau/services-kit");
    await reportFailedStart(await this.ownClient(`moldau-${name}`), await this.launches[name].identity(), error);
  }

  private async openRegistry(): Promise<Service> {
    const { secure } = this.environment;
    const { openRegistry } = await import("@moldau/schema-registry");
    return openRegistry({
      client: await this.ownClient("moldau-registry"),
      url: this.urls.registry!,
      names: this.environment.names,
      tls: secure?.tls,
      subjectClaim: this.environment.subjectClaim,
      nodeName: "moldau-up",
      servesTenants: this.environment.servesTenants,
      ...this.telemetryOf("registry"),
    });
  }

  /** The proxy serves each request with the credentials of its caller. */
  private async openRest(): Promise<Service> {
    const { openRestProxy } = await import("@moldau/rest-proxy");
    const client = await this.client("moldau-rest");
    const { registry: url } = this.urls;
    const registry = url === undefined ? undefined : { url, tls: client.tls };
    const authentication = {
      required: this.environment.secure !== undefined,
      subjectClaim: this.environment.subjectClaim,
    };
    const reportingClient = await this.ownClient(client.clientId);
    const { names } = this.environment;
    return openRestProxy({ names, client, reportingClient, authentication, registry, ...this.telemetryOf("rest") });
  }

  private async openSql(onWork: (hasWork: boolean) => void): Promise<Service> {
    const { secure, dataDir, subjectClaim, sql } = this.environment;
    const { openIsolatedSqlServer } = await import("@moldau/sql-server");
    const readOptions = async () => {
      const client = await this.ownClient("moldau-sql");
      const at = (url: string | undefined) => (url === undefined ? undefined : { url, tls: client.tls });
      return {
        client,
        url: this.urls.sql!,
        names: this.environment.names,
        tls: secure?.tls,
        subjectClaim,
        nodeName: "moldau-up",
        stateDir: join(dataDir, "sql"),
        functionsDir: sql?.functionsDir,
        registry: at(this.urls.registry),
        connect: at(this.urls.connect),
      };
    };
    const limit = { memoryMb: sql?.memoryMb, memorySetting: "--sql-memory" };
    return openIsolatedSqlServer(readOptions, { ...limit, ...this.telemetryOf("sql"), onWork });
  }

  private async openConnect(onWork: (hasWork: boolean) => void): Promise<Service> {
    const { connect: flags, secure, subjectClaim, traces } = this.environment;
    const client = await this.ownClient("moldau-connect");
    const { connect: url, registry: registryUrl } = this.urls;
    return openConnect({
      ...flags,
      client,
      url: url!,
      names: this.environment.names,
      registryUrl,
      ca: secure?.ca,
      subjectClaim,
      traces,
      onWork,
      ...this.telemetryOf("connect"),
    });
  }

  private telemetryOf(name: ServiceName) {
    const log: Log = (level, message, fields = {}) => {
      auditServiceLine(this.environment.audit, fields);
      this.environment.log[level](fields, `${name}: ${message}`);
    };
    const { tracing } = this.environment;
    return { log, tracing: tracing && new ServiceTracing(tracing, `moldau-${name}`) };
  }

  /** Returns the options of a client that may do everything, with the credentials of the services. */
  async ownClient(clientId: string) {
    return { ...(await this.client(clientId)), sasl: this.environment.secure?.sasl };
  }

  private async client(clientId: string) {
    const { secure } = this.environment;
    return { bootstrap: await this.environment.bootstrap(), clientId, tls: secure && { ca: secure.ca } };
  }

  private fileOf(name: ServiceName): string {
    return join(this.environment.dataDir, "run", `${name}.url`);
  }

  private removeFiles(): void {
    for (const name of serviceNames) rmSync(this.fileOf(name), { force: true });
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
    writeStandard(2, `note: ${why}, so the ${services[name].title} uses a free port; ${remedy}\n`);
    return bind(port, { ...plan, port: 0 });
  }
}
