// Confines the requests for credentials, quotas and delegation tokens to a tenant. User names get no prefix, so entries for users outside
// the tenant are removed or rejected.
// An adapter changes the request in place before its handler runs, and returns a function that changes the response.
import { KafkaError } from "@moldau/base";
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
  CreateDelegationTokenRequest,
  DescribeClientQuotasResponse,
  DescribeDelegationTokenResponse,
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from "@moldau/protocol";
import { USER_TYPE } from "@moldau/tenants";
import { noCredentials } from "../../apis/50-describe-user-scram-credentials";
import { type Adapter, notAMember, outsideTenant, type Scope } from "./api-rule";

type QuotaEntry = Pick<AlterClientQuotasRequest["entries"][number], "entity">;
type Principal = { principalType: string; principalName: string };

const isUser = (scope: Scope, name: string) => scope.isMember(USER_TYPE + name);
const isPrincipal = (scope: Scope, each: Principal) => scope.isMember(`${each.principalType}:${each.principalName}`);

export const describeCredentials: Adapter<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse> =
  ({ users }, scope) =>
  (response) => {
    response.results = response.results.flatMap((result) => {
      if (isUser(scope, result.user) || result.errorCode !== 0) return result;
      return users?.length ? { user: result.user, credentialInfos: [], ...noCredentials(result.user) } : [];
    });
  };

export const alterCredentials: Adapter<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse> = (
  request,
  scope,
) => {
  const names = [...request.deletions, ...request.upsertions].map(({ name }) => name);
  // An empty name is an error of its own.
  const others = new Set(names.filter((name) => name !== "" && !isUser(scope, name)));
  request.deletions = request.deletions.filter(({ name }) => !others.has(name));
  request.upsertions = request.upsertions.filter(({ name }) => !others.has(name));
  return ({ results }) => {
    for (const user of others) results.push({ user, ...notAMember(scope, user) });
  };
};

/** Quotas without a user, and those of the default user, apply to the whole cluster. */
function isOwnQuota(scope: Scope, { entity }: QuotaEntry): boolean {
  const users = entity.filter(({ entityType }) => entityType === "user");
  return users.length > 0 && users.every(({ entityName }) => entityName !== null && isUser(scope, entityName));
}

export const describeQuotas: Adapter<unknown, DescribeClientQuotasResponse> = (_request, scope) => (response) => {
  response.entries &&= response.entries.filter((entry) => isOwnQuota(scope, entry));
};

export const alterQuotas: Adapter<AlterClientQuotasRequest, AlterClientQuotasResponse> = (request, scope) => {
  const others = request.entries.filter((entry) => !isOwnQuota(scope, entry));
  request.entries = request.entries.filter((entry) => isOwnQuota(scope, entry));
  const error = outsideTenant(`A quota must name a user of the tenant ${scope.tenant}.`);
  return ({ entries }) => {
    for (const { entity } of others) entries.push({ entity, ...error });
  };
};

/** A renewer may read the token's password. The controller checks the owner. */
export const createToken: Adapter<CreateDelegationTokenRequest, unknown> = ({ renewers }, scope) => {
  // A renewer of another type than User is an error of its own.
  if (renewers.some((each) => `${each.principalType}:` === USER_TYPE && !isPrincipal(scope, each))) {
    const never = { issueTimestampMs: -1, expiryTimestampMs: -1, maxTimestampMs: -1 };
    scope.respond({ errorCode: KafkaError.DELEGATION_TOKEN_AUTHORIZATION_FAILED, ...never });
  }
  return undefined;
};

/** An outsider's token would let its renewer in the tenant authenticate as that outsider. */
export const describeTokens: Adapter<unknown, DescribeDelegationTokenResponse> = (_request, scope) => (response) => {
  response.tokens = response.tokens.filter((token) => isPrincipal(scope, token));
  for (const token of response.tokens) token.renewers = token.renewers.filter((each) => isPrincipal(scope, each));
};
