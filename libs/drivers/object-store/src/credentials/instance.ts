// The role of an EC2 instance. Source: AWS SDKs and Tools Reference Guide, "IMDS credential provider".
// The instance metadata service (IMDS) takes three requests: for a session token (IMDSv2), for the name of the role, and for
// its credentials. If no token is issued, the other two are tried without one (IMDSv1).
// AWS's library would send them through Node's global proxy, and so could get the role of the proxy's own instance.
import { type HttpRequest, type HttpResponse, TransportError } from "@moldau/http-client";
import type { AwsConfig } from "../aws/aws-config";
import { endpointUrlOf } from "../aws/partitions";
import { encode } from "../aws/signing";
import { backOff, isTransientStatus } from "../http/retries";
import { type Credentials, credentialsOf, jsonOf, type Lookup, sourceFailure } from "./credentials";

const SOURCE = "the instance role";
const DEFAULT_ENDPOINTS = new Map([
  ["ipv4", "http://169.254.169.254"],
  ["ipv6", "http://[fd00:ec2::254]"],
]);
const ROLES_PATH = "/latest/meta-data/iam/security-credentials/";
/** The token serves one lookup. */
const TOKEN_TTL_SECONDS = "300";
/** The responses of a service, or of an emulator of it, that has no IMDSv2. */
const NO_TOKENS = [403, 404, 405];
const ATTEMPTS_MAX = 3;

export function instanceUrlOf(config: AwsConfig): URL {
  const mode = config.setting("ec2_metadata_service_endpoint_mode") ?? "IPv4";
  const endpoint = config.setting("ec2_metadata_service_endpoint") ?? DEFAULT_ENDPOINTS.get(mode.toLowerCase());
  if (!endpoint) throw sourceFailure(SOURCE, "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE must be IPv4 or IPv6");
  return endpointUrlOf(endpoint, "AWS_EC2_METADATA_SERVICE_ENDPOINT");
}

/** For the default address, AWS_EC2_METADATA_DISABLED in `process.env` also counts, whichever environment the caller has passed. */
export function isInstanceRoleDisabled(config: AwsConfig): boolean {
  const isSet = (value = "") => !["", "false"].includes(value.trim().toLowerCase());
  const isDefault = config.setting("ec2_metadata_service_endpoint") === undefined;
  return isSet(config.env.AWS_EC2_METADATA_DISABLED) || (isDefault && isSet(process.env.AWS_EC2_METADATA_DISABLED));
}

/** Returns undefined if this is not an instance, or the instance has no role. */
export async function fromInstance(lookup: Lookup): Promise<Credentials | undefined> {
  const { config, http, signal } = lookup;
  if (isInstanceRoleDisabled(config)) return undefined;
  const endpoint = instanceUrlOf(config);
  // Outside EC2 nothing responds, so the first requests have a short timeout and no retries.
  const timeoutSeconds = Number(config.setting("metadata_service_timeout") ?? 1);
  if (!(timeoutSeconds > 0)) throw sourceFailure(SOURCE, "AWS_METADATA_SERVICE_TIMEOUT must be a number of seconds");
  const requestOf = (method: string, path: string, headers: Record<string, string>) => ({
    method,
    url: new URL(endpoint.href.replace(/\/+$/, "") + path),
    headers,
    timeoutMs: timeoutSeconds * 1000,
    isDirect: true,
  });
  const probe = (request: ReturnType<typeof requestOf>) =>
    http.send({ ...request, signal }).catch((error: unknown) => {
      if (error instanceof TransportError) return undefined;
      throw error;
    });

  const tokenRequest = requestOf("PUT", "/latest/api/token", {
    "x-aws-ec2-metadata-token-ttl-seconds": TOKEN_TTL_SECONDS,
  });
  let tokenResponse = await probe(tokenRequest);
  if (tokenResponse && tokenResponse.status !== 200 && !NO_TOKENS.includes(tokenResponse.status))
    tokenResponse = await sendWithRetries(lookup, tokenRequest);
  const token = tokenResponse?.status === 200 ? tokenResponse.body.toString().trim() : undefined;
  // The token's response does not reach a container if the instance's hop limit is 1. IMDSv1 may still work then.
  if (token === undefined && config.isOn("ec2_metadata_v1_disabled")) return undefined;
  if (token !== undefined && !/^[!-~]+$/.test(token)) return undefined;
  const headers: Record<string, string> = token ? { "x-aws-ec2-metadata-token": token } : {};

  const rolesRequest = requestOf("GET", ROLES_PATH, headers);
  const roles = await (token ? sendWithRetries(lookup, rolesRequest) : probe(rolesRequest));
  if (roles?.status === 401 && !token) {
    throw sourceFailure(
      SOURCE,
      "the instance requires IMDSv2 but sent no token; in a container, raise its hop limit to 2",
    );
  }
  if (roles?.status !== 200) return undefined;
  const role = roles.body.toString().trim().split("\n")[0]!.trim();
  const response = await sendWithRetries(lookup, requestOf("GET", ROLES_PATH + encode(role), headers));
  if (response.status !== 200)
    throw sourceFailure(SOURCE, `the metadata service responded with status ${response.status}`);
  const { Code = "Success", AccessKeyId, SecretAccessKey, Token, Expiration } = jsonOf(SOURCE, response.body);
  if (Code !== "Success") throw sourceFailure(SOURCE, `the metadata service reports ${JSON.stringify(Code)}`);
  return credentialsOf(SOURCE, { id: AccessKeyId, secret: SecretAccessKey, token: Token, expiration: Expiration });
}

/** Returns the last response, whatever its status. */
async function sendWithRetries({ http, signal }: Lookup, request: HttpRequest): Promise<HttpResponse> {
  for (let attempt = 1; ; attempt++) {
    let response: HttpResponse | undefined;
    try {
      response = await http.send({ ...request, signal });
      if (attempt === ATTEMPTS_MAX || !isTransientStatus(response.status)) return response;
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
      if (attempt === ATTEMPTS_MAX || !error.isRetriable) throw sourceFailure(SOURCE, error.message);
    }
    await backOff(attempt, signal, response);
  }
}
