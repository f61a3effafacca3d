import { KafkaError } from "@moldau/base";
import { type Acl, type Admin, KafkaClientError } from "@moldau/client";
import { HttpError } from "@moldau/services-kit";
import type { StoredQuery } from "../commands/service-state";
import { findRevoked } from "./acl-grants";

/** The cluster's ACLs on topics, as the server has last read them. */
export class AclWatch {
  /** Undefined if the cluster has no authorizer, or before the first read. */
  private acls: readonly Acl[] | undefined;
  /** The number of the last command that was applied before `acls` was requested. */
  private sequence = -1;

  constructor(private readonly admin: Admin) {}

  /** Resolves with undefined if the cluster has no authorizer. */
  async read(): Promise<readonly Acl[] | undefined> {
    try {
      return await this.admin.describeAcls({ resourceType: "topic" });
    } catch (error) {
      const code = error instanceof KafkaClientError ? error.code : undefined;
      if (code === KafkaError.SECURITY_DISABLED) return undefined;
      if (code !== KafkaError.CLUSTER_AUTHORIZATION_FAILED) throw error;
      throw new HttpError(
        500,
        "The SQL server's own user needs the describe permission on the cluster, to notice when the owner of a persistent query loses a permission.",
      );
    }
  }

  /** `sequence`: the number of the last applied command. */
  async refresh(sequence: number): Promise<void> {
    const acls = await this.read();
    if (sequence < this.sequence) return;
    this.acls = acls;
    this.sequence = sequence;
  }

  /** Whether the ACLs were read after the query was created. Older ACLs may lack the entries that have allowed the query. */
  knows(query: StoredQuery): boolean {
    return query.grants.length === 0 || query.sequence <= this.sequence;
  }

  /** Why the query must not run. */
  objectionTo({ owner, grants }: StoredQuery): string | undefined {
    const revoked = this.acls && owner !== undefined ? findRevoked(this.acls, owner, grants) : undefined;
    if (revoked === undefined) return undefined;
    return `The query is suspended, because its owner ${owner} has lost the ${revoked.operation} permission on the topic ${revoked.topic}. It continues when the permission is granted again.`;
  }
}
