// Kafka's ACLs have no resource type for connectors, so the connector C of the group G has the permissions of the topic
// `G.C`, which need not exist. They are requested with the caller's own credentials (KIP-430).
//
// A caller who may alter the cluster can grant themselves any ACL, so using the worker's credentials gains them nothing.
// The connectors of all other callers must bring their own credentials, and the cluster then applies its ACLs to them.
import { topicNameProblem, PROVIDER_REFERENCE } from "@moldau/base";
import type { AclOperation } from "@moldau/client";
import type { Properties } from "@moldau/connect";
import type { PluginInfo } from "@moldau/connect-tasks";
import { type Caller, CLUSTER, HttpError, type PermissionCache } from "@moldau/services-kit";
import { CREDENTIAL_KEYS, loginOf } from "./connector-credentials";

export type ConnectorOperation = "describe" | "alter";

/** What the caller of one request may do. Without a caller, everything is allowed. */
export class Permissions {
  constructor(
    private readonly groupId: string,
    private readonly identity?: { readonly caller: Caller; readonly acls: ReturnType<PermissionCache["of"]> },
  ) {}

  get principal(): string | undefined {
    return this.identity?.caller.principal;
  }

  async isAdministrator(): Promise<boolean> {
    if (this.identity === undefined) return true;
    await this.load([CLUSTER]);
    return this.identity.acls.may("alter", CLUSTER);
  }

  async requireAdministrator(): Promise<void> {
    if (!(await this.isAdministrator())) throw this.forbidden("needs the alter permission on the cluster");
  }

  async require(operation: ConnectorOperation, connector: string): Promise<void> {
    if ((await this.filter(operation, [connector])).length > 0) return;
    throw this.forbidden(
      `needs the ${operation} permission on the topic ${this.groupId}.${connector}, which stands for this connector`,
    );
  }

  async filter(operation: ConnectorOperation, connectors: readonly string[]): Promise<readonly string[]> {
    const isAllowed = await this.mayUse(
      operation,
      connectors.map((name) => `${this.groupId}.${name}`),
    );
    return connectors.filter((_, i) => isAllowed[i]);
  }

  async mayRead(topic: string): Promise<boolean> {
    return (await this.mayUse("read", [topic]))[0]!;
  }

  /** A source that has not written a record yet has no topics, so the connector's own permission is needed too. */
  async maySeeRecords(connector: string, topics: Iterable<string> = []): Promise<boolean> {
    return (
      (await this.filter("alter", [connector])).length > 0 && (await this.mayUse("read", [...topics])).every(Boolean)
    );
  }

  /** Rejects a configuration that would let the caller use credentials that they do not know. */
  async requireOwnCredentials(
    config: Properties,
    restoredKeys: readonly string[],
    plugin: PluginInfo | undefined,
  ): Promise<void> {
    if (await this.isAdministrator()) return;
    const { principal, client } = this.identity!.caller;
    const reference = Object.keys(config).find((key) => config[key]!.search(PROVIDER_REFERENCE) >= 0);
    if (reference !== undefined) {
      throw this.forbidden(`needs the alter permission on the cluster to use a config provider in ${reference}`);
    }
    if (client.sasl === undefined || CREDENTIAL_KEYS.some((key) => !config[key]?.trim())) {
      throw this.forbidden(`may not use the worker's credentials. Set one of ${CREDENTIAL_KEYS.join(", ")}`);
    }
    const missing = plugin?.keys.find(
      ({ name, aliases = [], replacesWorkerCredentials }) =>
        replacesWorkerCredentials && ![name, ...aliases].some((key) => config[key]?.trim()),
    );
    if (missing !== undefined) throw this.forbidden(`may not use the worker's credentials. Set ${missing.name}`);
    const userOf = (key: string) => loginOf(config[key])?.username;
    const foreign = CREDENTIAL_KEYS.find((key) => restoredKeys.includes(key) && `User:${userOf(key)}` !== principal);
    if (foreign !== undefined) {
      throw this.forbidden(`may not reuse the stored credentials of another user. Send the value of ${foreign}`);
    }
  }

  private forbidden(what: string): HttpError {
    return new HttpError(403, `${this.identity!.caller.principal} ${what}.`);
  }

  /** A name that no topic can have has no permissions. */
  private async mayUse(operation: AclOperation, topics: readonly string[]): Promise<boolean[]> {
    if (await this.isAdministrator()) return topics.map(() => true);
    const isTopic = (name: string): boolean => topicNameProblem(name) === undefined;
    await this.load(topics.filter(isTopic));
    return topics.map((name) => isTopic(name) && this.identity!.acls.may(operation, name));
  }

  /**
   * Loads the caller's ACLs for the resources. Errors lose their own code, because in this API `error_code` is always the HTTP
   * status.
   */
  private load(resources: readonly string[]): Promise<void> {
    return this.identity!.acls.load(resources).catch(({ status, message }: HttpError) => {
      throw new HttpError(status, message);
    });
  }
}
