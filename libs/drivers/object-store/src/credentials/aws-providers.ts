// The sources of credentials that AWS's own libraries query. Each library is loaded at its first use. They are called one by one,
// because their default chain continues with another identity if a source fails.
import { Readable } from "node:stream";
import { endpointUrlOf } from "../aws/partitions";
import { type Credentials, credentialsOf, type Lookup, readToken, sourceFailure } from "./credentials";

export interface Role {
  arn: string;
  sessionName?: string;
  externalId?: string;
  durationSeconds?: string;
}

interface AwsCredentials {
  accessKeyId: string;
  secretAccessKey: string;
  sessionToken?: string;
  expiration?: Date;
}

interface AwsRequest {
  method: string;
  protocol: string;
  hostname: string;
  port?: number;
  path: string;
  query?: Record<string, string>;
  headers: Record<string, string>;
  body?: string | Uint8Array;
}

const TIMEOUT_MS = 10_000;

export function assumeRole(lookup: Lookup, role: Role, caller: Credentials): Promise<Credentials> {
  return credentialsFrom(`the role ${role.arn}`, async () => {
    const { getDefaultRoleAssumer } = await import("@aws-sdk/nested-clients/sts");
    const parameters = { ExternalId: role.externalId || undefined, ...parametersOf(role) };
    return getDefaultRoleAssumer(stsConfigOf(lookup))({ ...caller }, parameters);
  });
}

export async function assumeRoleWithWebIdentity(lookup: Lookup, role: Role, tokenFile: string): Promise<Credentials> {
  const source = `the role ${role.arn}`;
  const parameters = { WebIdentityToken: await readToken(source, tokenFile), ...parametersOf(role) };
  return credentialsFrom(source, async () => {
    const { getDefaultRoleAssumerWithWebIdentity } = await import("@aws-sdk/nested-clients/sts");
    return getDefaultRoleAssumerWithWebIdentity(stsConfigOf(lookup))(parameters);
  });
}

/** The session that `aws sso login` or `aws login` has cached for a profile. The library finds AWS's files through `process.env`. */
export function fromSignIn(lookup: Lookup, profile: string): Promise<Credentials> {
  return credentialsFrom(`the profile ${profile}`, async () => {
    const { fromIni } = await import("@aws-sdk/credential-provider-ini");
    return fromIni({ profile, ignoreCache: true, clientConfig: { profile, requestHandler: handlerOf(lookup) } })();
  });
}

/** The role of an ECS task or of EKS Pod Identity. Returns undefined outside such a container. */
export async function fromContainer({ config }: Lookup): Promise<Credentials | undefined> {
  const source = "the container role";
  const [relativeUri = "", fullUri = "", token = "", tokenFile] = [
    "CREDENTIALS_RELATIVE_URI",
    "CREDENTIALS_FULL_URI",
    "AUTHORIZATION_TOKEN",
    "AUTHORIZATION_TOKEN_FILE",
  ].map((name) => config.variable(`AWS_CONTAINER_${name}`));
  if (!relativeUri && !fullUri) return undefined;
  // The library replaces an undefined option by the process's variable, and prints a warning if two alternatives are set.
  const options = {
    awsContainerCredentialsRelativeUri: relativeUri,
    awsContainerCredentialsFullUri: relativeUri ? "" : fullUri,
    awsContainerAuthorizationToken: tokenFile ? await readToken(source, tokenFile) : token,
    awsContainerAuthorizationTokenFile: "",
  };
  return credentialsFrom(source, async () => (await import("@aws-sdk/credential-provider-http")).fromHttp(options)());
}

async function credentialsFrom(source: string, find: () => Promise<AwsCredentials>): Promise<Credentials> {
  const found = await find().catch((error: Error & { $metadata?: { httpStatusCode?: number } }) => {
    const status = error.$metadata?.httpStatusCode;
    // A parser's error would quote the response, which may be secret.
    const problem = error.name === "SyntaxError" ? "its response is malformed" : error.message;
    throw sourceFailure(source, status ? `it responded with ${status} ${error.name}: ${problem}` : problem);
  });
  const { accessKeyId: id, secretAccessKey: secret, sessionToken: token, expiration } = found;
  return credentialsOf(source, { id, secret, token, expiration });
}

function parametersOf({ arn, sessionName = `moldau-${Date.now()}`, durationSeconds }: Role) {
  const DurationSeconds = durationSeconds ? Number(durationSeconds) : undefined;
  return { RoleArn: arn, RoleSessionName: sessionName, DurationSeconds };
}

/** STS is called in the bucket's region. A configured endpoint takes precedence over the variants of AWS's. */
function stsConfigOf(lookup: Lookup) {
  const { config, region } = lookup;
  const endpoint = config.endpointOf("sts");
  return {
    region: region === "aws-global" ? "us-east-1" : region,
    endpoint: endpoint && endpointUrlOf(endpoint, "the endpoint for sts").href,
    ignoreConfiguredEndpointUrls: true,
    useFipsEndpoint: !endpoint && config.isOn("use_fips_endpoint"),
    useDualstackEndpoint: !endpoint && config.isOn("use_dualstack_endpoint"),
    requestHandler: handlerOf(lookup),
  };
}

/** Sends the libraries' requests with the store's HTTP client, because they know neither its proxy nor its CA bundle. */
function handlerOf({ http, signal }: Lookup) {
  return {
    async handle({ method, protocol, hostname, port, path, query, headers, body }: AwsRequest) {
      const url = new URL(`${protocol}//${hostname}${port ? `:${port}` : ""}${path}`);
      url.search = new URLSearchParams(query).toString();
      const response = await http.send({ method, url, headers, body, signal, timeoutMs: TIMEOUT_MS });
      const { status: statusCode } = response;
      return { response: { statusCode, headers: response.headers, body: Readable.from([response.body]) } };
    },
  };
}
