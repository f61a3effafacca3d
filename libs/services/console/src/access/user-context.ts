import { hasCode, KafkaError } from "@moldau/base";
import { type Admin, type ClientOptions, createAdmin, type TopicDescription } from "@moldau/client";
import type { ConsoleSettings } from "@moldau/console-api";
import { type Caller, HttpError } from "@moldau/services-kit";
import { createRegistryClient, type RegistryClient } from "@moldau/serdes";
import type { ClusterReports } from "../cluster-reports";
import { type NamedReports, tenantReports } from "../tenant-reports";
import { TtlCache } from "../ttl-cache";
import { ServiceClient } from "../service-client";
import { rememberingTimestamps } from "../records/timestamps";
import { TENANT_URLS_KEY, type TenantServices } from "./tenant-services";

const REGISTRY_TIMEOUT_MS = 8_000;
const SCHEMA_BYTES_MAX = 8 * 1024 * 1024;

/** One user's clients of the cluster and its services. Nothing that they fetch is shared with other users. */
export class UserContext {
  readonly principal: string;
  /** The options for a client that one request creates and closes, such as a producer. */
  readonly client: ClientOptions;
  readonly admin: Admin;
  /** This client has its own connection, because a request that waits for a lost process delays those after it. */
  readonly pipelineAdmin: Pick<Admin, "describePipeline" | "listClients" | "close">;
  readonly registry: RegistryClient | undefined;
  readonly sql: ServiceClient;
  readonly connect: ServiceClient;
  /** The services in other processes, which keep their own spans. */
  readonly traceSources: readonly ServiceClient[];
  /** The SQL server and the Connect worker of the user's tenant. */
  readonly tenantTraceSources: readonly ServiceClient[];
  readonly cache = new TtlCache();

  constructor(
    private readonly parts: {
      caller: Caller;
      authorization: string | undefined;
      settings: ConsoleSettings;
      clusterReports: ClusterReports;
      /** The services of the user's tenant, which replace those of the cluster. */
      ofTenant?: TenantServices | undefined;
    },
  ) {
    const { caller, authorization, settings, ofTenant = {} } = parts;
    // If a service is missing, the error names the configuration key for its URL. For a tenant, that is the key of the tenants' URLs.
    const keyOf = (ofCluster: string) => (parts.ofTenant ? TENANT_URLS_KEY : ofCluster);
    const registryUrl = ofTenant.registry ?? settings.registryUrl;
    const admin = createAdmin(caller.client);
    this.principal = caller.principal;
    this.client = caller.client;
    this.pipelineAdmin = createAdmin(caller.client);
    this.admin = {
      ...admin,
      describeTopics: (names) =>
        names === undefined ? this.cache.get("topics", () => admin.describeTopics()) : admin.describeTopics(names),
      recordTimestamps: rememberingTimestamps(admin),
    };
    this.registry =
      registryUrl === ""
        ? undefined
        : createRegistryClient({
            url: registryUrl,
            auth: authorization === undefined ? undefined : { header: authorization },
            tls: caller.client.tls,
            timeoutMs: REGISTRY_TIMEOUT_MS,
            cacheBytesMax: SCHEMA_BYTES_MAX,
          });
    const credentials = { authorization, tls: caller.client.tls };
    const traceSourceAt = (url: string) => {
      const title = `service at ${URL.canParse(url) ? new URL(url).host : "an invalid URL"}`;
      return new ServiceClient({ title, key: "its URL in the moldau.console keys", url, ...credentials });
    };
    this.traceSources = settings.traceUrls.map(traceSourceAt);
    this.tenantTraceSources = [ofTenant.sql, ofTenant.connect].flatMap((url) => (url ? traceSourceAt(url) : []));
    this.sql = new ServiceClient({
      title: "SQL server",
      key: keyOf("moldau.console.sql.url"),
      url: ofTenant.sql ?? settings.sqlUrl,
      ...credentials,
    });
    this.connect = new ServiceClient({
      title: "Connect worker",
      key: keyOf("moldau.console.connect.url"),
      url: ofTenant.connect ?? settings.connectUrl,
      ...credentials,
    });
  }

  /** Whether this user may run SQL statements that change nothing. The SQL server may listen on loopback only. */
  get mayQuery(): boolean {
    return !this.parts.settings.isForNetwork || this.parts.authorization !== undefined;
  }

  /** Why this user may run neither other statements nor connectors in this console; undefined if the user may. */
  get whyCannotRun(): string | undefined {
    if (!this.mayQuery)
      return "this console is open to the network without authentication, so it runs no statements or connectors; use moldau sql and moldau connect, or add a SASL listener";
    if (!this.parts.settings.allowsWrites)
      return "this console is read-only; moldau.console.writes=true allows changes to streams, tables and connectors";
    return undefined;
  }

  /** @throws HttpError if this console has no schema registry */
  requireRegistry(): RegistryClient {
    if (this.registry !== undefined) return this.registry;
    throw new HttpError(404, "this console has no schema registry: set moldau.console.schema.registry.url");
  }

  async topic(name: string): Promise<TopicDescription> {
    return (await this.admin.describeTopics([name]))[0]!;
  }

  /**
   * Load, nodes and traces need Describe on the cluster, as Kafka's DescribeLogDirs does. Rejects with 403 without it.
   */
  async clusterReports(): Promise<ClusterReports> {
    const clusterReports = await this.reportsIfAllowed();
    if (clusterReports === undefined)
      throw new HttpError(403, "load, nodes and traces require the Describe permission on the cluster");
    // The reports of a tenant have no nodes.
    if ("nodes" in clusterReports) return clusterReports;
    throw new HttpError(403, "load and nodes concern the whole cluster, so the users of a tenant cannot see them");
  }

  /**
   * Returns the reports that the user may see: those of the whole cluster, those limited to the user's tenant, or none
   * (undefined).
   */
  async reportsIfAllowed(): Promise<ClusterReports | NamedReports | undefined> {
    const { clusterReports } = this.parts;
    // A cluster without security needs no check, so its nodes are visible while its gateways are down.
    if (!(await this.isSecured())) return clusterReports;
    return this.cache.get("reports", async () => {
      const mayDescribe = await this.mayDescribeCluster();
      // The tenant is requested last, so that a permission within a tenant is never taken for one on the whole cluster.
      const tenant = await this.admin.ownTenant();
      if (tenant === undefined) return mayDescribe ? clusterReports : undefined;
      return mayDescribe || tenant.admin ? tenantReports(clusterReports, tenant) : undefined;
    });
  }

  async isSecured(): Promise<boolean> {
    const { caller, settings, clusterReports } = this.parts;
    return settings.hasAuthorizer || caller.client.sasl !== undefined || (await clusterReports.mayEnforceAcls());
  }

  async close(): Promise<void> {
    this.registry?.close();
    await Promise.all([this.admin.close(), this.pipelineAdmin.close()]);
  }

  /** The roles that clients need, and of which no node is up. It needs no permission, because none can be checked then. */
  async missingRoles(): Promise<("broker" | "gateway")[]> {
    const running = (await this.parts.clusterReports.nodes()).filter(({ state }) => state === "up");
    return (["gateway", "broker"] as const).filter((role) => !running.some(({ roles }) => roles.includes(role)));
  }

  /** Sends a small request that needs Describe on the cluster, and that a gateway serves without the controllers. */
  private async mayDescribeCluster(): Promise<boolean> {
    try {
      await this.admin.describeAcls({ resourceType: "cluster", principal: this.principal });
      return true;
    } catch (error) {
      if (hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) return false;
      if (hasCode(error, KafkaError.SECURITY_DISABLED)) return true;
      throw error;
    }
  }
}
