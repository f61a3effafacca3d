// Temporary credentials for a role. Source: AWS Security Token Service API Reference, version 2011-06-15.
import type { HttpRequest, HttpResponse } from "@moldau/http-client";
import { endpointUrlOf, serviceUrlOf } from "../aws/partitions";
import { sha256Of, signed } from "../aws/signing";
import { XmlElement } from "../aws/xml";
import { isTransientStatus } from "../http/retries";
import { type Credentials, credentialsOf, type Lookup, readToken, requestFrom, sourceFailure } from "./credentials";

export interface Role {
  arn: string;
  sessionName?: string;
  externalId?: string;
  durationSeconds?: string;
}

/** STS reports these with status 400, although a later attempt may succeed. */
const TRANSIENT_CODES = ["Throttling", "IDPCommunicationError"];

export function assumeRole(lookup: Lookup, role: Role, caller: Credentials): Promise<Credentials> {
  return callSts(lookup, "AssumeRole", role, role.externalId ? { ExternalId: role.externalId } : {}, caller);
}

/** The token is the proof of identity, so the request has no signature. */
export async function assumeRoleWithWebIdentity(lookup: Lookup, role: Role, tokenFile: string): Promise<Credentials> {
  const token = await readToken(`the role ${role.arn}`, tokenFile);
  return callSts(lookup, "AssumeRoleWithWebIdentity", role, { WebIdentityToken: token });
}

async function callSts(
  lookup: Lookup,
  action: string,
  role: Role,
  parameters: Record<string, string>,
  caller?: Credentials,
): Promise<Credentials> {
  const source = `the role ${role.arn}`;
  const region = lookup.region === "aws-global" ? "us-east-1" : lookup.region;
  const form = new URLSearchParams({
    Action: action,
    Version: "2011-06-15",
    RoleArn: role.arn,
    RoleSessionName: role.sessionName ?? `moldau-${Date.now()}`,
    ...(role.durationSeconds && { DurationSeconds: role.durationSeconds }),
    ...parameters,
  });
  const body = Buffer.from(form.toString());
  let request: HttpRequest = {
    method: "POST",
    url: credentialServiceUrl(lookup, "sts", region),
    headers: { "content-type": "application/x-www-form-urlencoded", "x-amz-content-sha256": await sha256Of(body) },
    body,
  };
  if (caller) request = await signed(request, { service: "sts", region, credentials: caller, nowMs: Date.now() });
  const response = await requestFrom(
    source,
    lookup,
    request,
    (each) => isTransientStatus(each.status) || TRANSIENT_CODES.includes(errorOf(each)?.text("Code") ?? ""),
  );
  const found = XmlElement.parse(response.body)
    .child(`${action}Response`)
    ?.child(`${action}Result`)
    ?.child("Credentials");
  if (!found) {
    const reason = ["Code", "Message"].flatMap((name) => errorOf(response)?.text(name) ?? []).join(": ");
    throw sourceFailure(source, `STS at ${request.url.origin} responded with ${response.status} ${reason}`.trim());
  }
  const [id, secret, token, expiration] = ["AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration"].map((name) =>
    found.text(name)?.trim(),
  );
  return credentialsOf(source, { id, secret, token, expiration });
}

function errorOf(response: HttpResponse): XmlElement | undefined {
  return XmlElement.parse(response.body).child("ErrorResponse")?.child("Error");
}

const HOST_PREFIXES = { sts: "sts", sso: "portal.sso", sso_oidc: "oidc" } as const;

/** The configured endpoint of a service that issues credentials, or else AWS's. */
export function credentialServiceUrl({ config }: Lookup, service: keyof typeof HOST_PREFIXES, region: string): URL {
  const configured = config.endpointOf(service);
  if (configured) return endpointUrlOf(configured, `the endpoint for ${service}`);
  const variant = { fips: config.isOn("use_fips_endpoint"), dualStack: config.isOn("use_dualstack_endpoint") };
  return serviceUrlOf(HOST_PREFIXES[service], region, variant);
}
