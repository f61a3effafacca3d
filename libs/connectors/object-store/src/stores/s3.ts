import { ConfigError, type Context } from "@moldau/connect";
import { checkedLookup, checkHost } from "@moldau/connectors-kit";
import { openObjectStore, type S3Options } from "@moldau/object-store";
import type { Target } from "./file-store";
import { connectErrorOf, fromObjectStore } from "./from-object-store";
import { ROLE_PROVIDER, type S3Config } from "./store-keys";

const ROLE_KEY = "s3.credentials.provider.sts.role.arn";
/** The worker continues retrying, and reports the cause meanwhile. */
const ATTEMPTS_MAX = 3;

export async function openS3(context: Context<S3Config>): Promise<Target> {
  const { config } = context;
  const endpoint = config["store.url"] || undefined;
  const isPathStyle = config["s3.path.style.access.enabled"];
  const lookup = checkedLookup(context.access);
  if (endpoint) await checkHost(context.access, new URL(endpoint));
  const proxy = proxyOf(config);
  if (proxy) await checkHost(context.access, proxy);
  const addressing = isPathStyle ? "path" : "virtual";
  try {
    const store = await openObjectStore(`s3://${config["s3.bucket.name"]}`, {
      endpoint,
      region: config["s3.region"],
      addressing: isPathStyle === undefined ? undefined : addressing,
      keys: keysOf(config),
      role: roleOf(config),
      objectHeaders: objectHeadersOf(config),
      lookup,
      env: proxy
        ? { ...process.env, http_proxy: proxy.href, https_proxy: proxy.href, no_proxy: "", NO_PROXY: "" }
        : process.env,
      attemptsMax: ATTEMPTS_MAX,
      partBytes: config["s3.part.size"],
      optionNames: { endpoint: "store.url", region: "s3.region", addressing: "s3.path.style.access.enabled" },
    });
    return { store: fromObjectStore(store, context) };
  } catch (error) {
    throw connectErrorOf(error);
  }
}

function proxyOf(config: S3Config): URL | undefined {
  if (!config["s3.proxy.url"]) return undefined;
  const proxy = new URL(config["s3.proxy.url"]);
  proxy.username ||= encodeURIComponent(config["s3.proxy.user"] ?? "");
  proxy.password ||= encodeURIComponent(config["s3.proxy.password"] ?? "");
  return proxy;
}

function keysOf(config: S3Config): S3Options["keys"] {
  const [id, secret] = [config["aws.access.key.id"], config["aws.secret.access.key"]];
  const source = "aws.access.key.id and aws.secret.access.key";
  if (id && secret) return { source, id, secret, token: config["aws.session.token"] };
  if (!id && !secret) return undefined;
  throw new ConfigError(`Set both ${source}, or neither.`, { key: id ? "aws.secret.access.key" : "aws.access.key.id" });
}

function roleOf(config: S3Config): S3Options["role"] {
  const arn = config[ROLE_KEY];
  if (!arn && config["s3.credentials.provider.class"] === ROLE_PROVIDER) {
    throw new ConfigError(`AwsAssumeRoleCredentialsProvider needs ${ROLE_KEY}.`, { key: ROLE_KEY });
  }
  const sessionName = config["s3.credentials.provider.sts.role.session.name"] || undefined;
  return arn ? { arn, sessionName, externalId: config["s3.credentials.provider.sts.role.external.id"] } : undefined;
}

function objectHeadersOf(config: S3Config): Record<string, string> {
  const { "s3.ssea.name": encryption, "s3.sse.kms.key.id": keyId, "s3.acl.canned": acl } = config;
  if (keyId && encryption !== "aws:kms") {
    throw new ConfigError("s3.sse.kms.key.id needs s3.ssea.name=aws:kms.", { key: "s3.ssea.name" });
  }
  return {
    ...(encryption && { "x-amz-server-side-encryption": encryption }),
    ...(keyId && { "x-amz-server-side-encryption-aws-kms-key-id": keyId }),
    ...(acl && { "x-amz-acl": acl }),
  };
}
