// The role of an ECS task or of EKS Pod Identity. Source: AWS SDKs and Tools Reference Guide, "Container credential provider".
import { hostOf, isLoopback } from "@moldau/http-client";
import type { AwsConfig } from "../aws/aws-config";
import {
  type Credentials,
  credentialsOf,
  jsonOf,
  type Lookup,
  readToken,
  requestFrom,
  sourceFailure,
} from "./credentials";

const SOURCE = "the container role";
const ECS_HOST = "169.254.170.2";
const AGENT_HOSTS = [ECS_HOST, "169.254.170.23", "fd00:ec2::23"];

/** Returns undefined outside such a container. The token may travel without TLS only to an agent on this host. */
export function containerUrlOf(config: AwsConfig): URL | undefined {
  const relative = config.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  if (relative && !relative.startsWith("/")) {
    throw sourceFailure(SOURCE, "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI must start with a slash");
  }
  const text = relative ? `http://${ECS_HOST}${relative}` : config.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI");
  if (!text) return undefined;
  if (URL.canParse(text)) {
    const url = new URL(text);
    const isLocal = isLoopback(hostOf(url)) || AGENT_HOSTS.includes(hostOf(url));
    if (url.protocol === "https:" || (url.protocol === "http:" && isLocal)) return url;
  }
  throw sourceFailure(
    SOURCE,
    "AWS_CONTAINER_CREDENTIALS_FULL_URI must be an https:// URL, or an http:// URL of loopback or of the ECS or EKS agent",
  );
}

export async function fromContainer(lookup: Lookup): Promise<Credentials | undefined> {
  const { config } = lookup;
  const url = containerUrlOf(config);
  if (!url) return undefined;
  const tokenFile = config.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
  const authorization = tokenFile
    ? await readToken(SOURCE, tokenFile)
    : config.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
  if (authorization && /[^ -~]/.test(authorization))
    throw sourceFailure(SOURCE, "the authorization token is malformed");
  const headers = authorization ? { authorization } : undefined;
  const response = await requestFrom(SOURCE, lookup, {
    method: "GET",
    url,
    headers,
    isDirect: url.protocol === "http:",
  });
  if (response.status !== 200) throw sourceFailure(SOURCE, `${url.origin} responded with status ${response.status}`);
  const { AccessKeyId, SecretAccessKey, Token, Expiration } = jsonOf(SOURCE, response.body);
  return credentialsOf(SOURCE, { id: AccessKeyId, secret: SecretAccessKey, token: Token, expiration: Expiration });
}
