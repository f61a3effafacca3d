import { KafkaError } from "@moldau/base";
import type {
  Acl,
  AclFilter,
  KafkaClientErrorShape,
  ScramCredentialInfo,
  SecurityAdmin,
  TenantAdmin,
} from "@moldau/client";

/** ACLs and accounts of a cluster in memory. */
export class FakeSecurity {
  acls: Acl[] = [];
  readonly accounts = new Map<string, { credential: ScramCredentialInfo; password: string }[]>();

  constructor(private readonly errorOf: (code: number, message: string) => KafkaClientErrorShape) {}

  admin(): Pick<
    SecurityAdmin & TenantAdmin,
    | "describeAcls"
    | "createAcls"
    | "deleteAcls"
    | "describeUserScramCredentials"
    | "alterUserScramCredentials"
    | "listTenants"
    | "ownTenant"
  > {
    return {
      listTenants: async () => [],
      ownTenant: async () => undefined,
      describeAcls: async (filter = {}) => this.acls.filter((acl) => matches(acl, filter)),
      createAcls: async (acls) => {
        const known = new Set(this.acls.map((acl) => JSON.stringify(acl)));
        this.acls.push(...acls.filter((acl) => !known.has(JSON.stringify(acl))));
        return acls.map((acl) => ({ acl, error: null }));
      },
      deleteAcls: async (filters) =>
        filters.map((filter) => {
          const gone = this.acls.filter((acl) => matches(acl, filter));
          this.acls = this.acls.filter((acl) => !gone.includes(acl));
          return { filter, error: null, matches: gone.map((acl) => ({ acl, error: null })) };
        }),
      describeUserScramCredentials: async (users = [...this.accounts.keys()]) =>
        users.map((user) => {
          const credentials = (this.accounts.get(user) ?? []).map(({ credential }) => credential);
          const missing = this.errorOf(KafkaError.RESOURCE_NOT_FOUND, `no such user: ${user}`);
          return { user, credentials, error: credentials.length === 0 ? missing : null };
        }),
      alterUserScramCredentials: async (changes) =>
        changes.map((change) => {
          const { user, mechanism } = change;
          const others = (this.accounts.get(user) ?? []).filter(({ credential }) => credential.mechanism !== mechanism);
          if (!("delete" in change)) {
            const { iterations = 4096, password } = change;
            others.push({ credential: { mechanism, iterations }, password });
          }
          if (others.length === 0) this.accounts.delete(user);
          else this.accounts.set(user, others);
          return { user, error: null };
        }),
    };
  }
}

function matches(acl: Acl, { patternType = "any", resourceName, ...filter }: AclFilter): boolean {
  const same = Object.entries(filter).every(([key, value]) => acl[key as keyof Acl] === value);
  const ofPattern = patternType === "any" || patternType === "match" || acl.patternType === patternType;
  const covers = acl.patternType === "prefixed" ? resourceName?.startsWith(acl.resourceName) : acl.resourceName === "*";
  const ofName = resourceName === undefined || acl.resourceName === resourceName || (patternType === "match" && covers);
  return same && ofPattern && ofName === true;
}
