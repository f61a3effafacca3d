import { HttpClient, intoOneBuffer, proxyOf } from "@moldau/http-client";
import { AwsConfig } from "../aws/aws-config";
import { assumeRole } from "../credentials/aws-providers";
import { credentialChain } from "../credentials/chain";
import { credentialsOf } from "../credentials/credentials";
import { RenewedCredentials } from "../credentials/renewal";
import { trustIncluding } from "../http/trust";
import { checkKey, checkPrefix } from "../keys";
import type { CallOptions, ObjectStore } from "../object-store";
import { ObjectStoreError } from "../object-store-error";
import { ConditionalWrites } from "./conditional-writes";
import { deleteObject, deleteObjects } from "./deletions";
import { download, downloadInParts } from "./downloads";
import { listObjects } from "./listing";
import { S3Client } from "./s3-client";
import { parseLocation, resolveEndpoint } from "./s3-endpoint";
import { DEFAULT_OPTION_NAMES, type S3Options } from "./s3-options";
import { PartMemory, upload } from "./uploads";

const ATTEMPTS_MAX = 5;
const STALL_MS = 30_000;
const ATTEMPT_TIMEOUT_MS = 5 * 60_000;
const PART_BYTES = 8 * 1024 * 1024;

/**
 * Returns the object store at `s3://BUCKET/FOLDER`. It reads AWS's configuration files, and looks up credentials at the
 * first request. An object's version is its ETag.
 */
export async function openS3Store(location: string, options: S3Options): Promise<ObjectStore> {
  const { env = {}, keys, role, objectHeaders, lookup, checksum, onRequest } = options;
  const { bucket, prefix } = parseLocation(location);
  const names = { ...DEFAULT_OPTION_NAMES, ...options.optionNames };
  const config = await AwsConfig.load(env, options.credentials);
  const endpoint = resolveEndpoint(bucket, options, config, names);
  const partBytes = positive("partBytes", options.partBytes ?? PART_BYTES);
  const memory = new PartMemory(partBytes);
  const attemptsMax = positive(
    "AWS_MAX_ATTEMPTS",
    options.attemptsMax ?? config.setting("max_attempts") ?? ATTEMPTS_MAX,
  );
  const caBundle = config.setting("ca_bundle");
  let trust: ReturnType<typeof trustIncluding> | undefined;
  const http = new HttpClient({
    agent: { onread: intoOneBuffer() },
    proxy(url) {
      try {
        return proxyOf(url, env);
      } catch (error) {
        throw new ObjectStoreError("settings", (error as Error).message);
      }
    },
    stallMs: positive("stallMs", options.stallMs ?? STALL_MS),
    timeoutMs: positive("attemptTimeoutMs", options.attemptTimeoutMs ?? ATTEMPT_TIMEOUT_MS),
    tls: async () => (caBundle ? { secureContext: await (trust ??= trustIncluding(caBundle)) } : undefined),
  });
  const find = credentialChain({ onlyProfile: options.credentials !== undefined, keysName: names.keys });
  // Each lookup reads the files again, because other programs rotate the keys in them.
  const credentials = new RenewedCredentials(async (signal) => {
    const search = { config: await AwsConfig.load(env, options.credentials), http, region: endpoint.region, signal };
    const found = keys
      ? credentialsOf(keys.source, { id: keys.id, secret: keys.secret, token: keys.token, expiration: undefined })
      : await find(search);
    return role ? assumeRole(search, role, found) : found;
  });
  const client = new S3Client({
    location,
    endpoint,
    http,
    credentials,
    attemptsMax,
    names,
    objectHeaders,
    storageClass: options.storageClass,
    lookup,
    checksum,
    onRequest,
  });
  const conditional = new ConditionalWrites(client);

  function fullKey(key: string): string {
    checkKey(key);
    return prefix + key;
  }

  function versionOf(etag: string | undefined): string {
    if (!etag) throw client.error("unsupported", "the store sends no ETag, which conditional writes need");
    return etag;
  }

  async function getVersioned(key: string, { signal }: CallOptions = {}) {
    const found = await download(client, fullKey(key), { signal });
    return found && { bytes: found.bytes, version: versionOf(found.etag) };
  }

  return {
    location,
    getVersioned,
    get: async (key, call = {}) => (await download(client, fullKey(key), call))?.bytes,
    async *read(key, call) {
      yield* downloadInParts(client, fullKey(key), { partBytes, ...call });
    },
    put: async (key, body, call) => upload(client, fullKey(key), body, { memory, ...call }),
    async swap(key, body, { expected, signal }) {
      const { failure, headers, wasRetried } = await conditional.put(fullKey(key), body, { expected, signal });
      if (!failure) return versionOf(headers.etag);
      // The condition may have failed because of this call's own earlier attempt.
      const found = wasRetried ? await getVersioned(key, { signal }) : undefined;
      return found?.bytes.equals(body) ? found.version : undefined;
    },
    delete: async (key, call = {}) => deleteObject(client, fullKey(key), call),
    deleteMany: async (keys, call = {}) => deleteObjects(client, keys.map(fullKey), call),
    async *list(start, call = {}) {
      checkPrefix(start);
      for await (const entry of listObjects(client, prefix + start, call)) {
        yield { ...entry, key: entry.key.slice(prefix.length) };
      }
    },
    close() {
      credentials.close();
      http.close();
    },
  };
}

function positive(name: string, value: number | string): number {
  if (Number.isSafeInteger(Number(value)) && Number(value) >= 1) return Number(value);
  throw new ObjectStoreError("settings", `${name} must be a whole number from 1, not ${value}`);
}
