// Reads how a mirror connects to the cluster that it copies (its source), from a Kafka client's properties file. The mirror
// runs in the cluster, so the files and variables that the properties name are resolved here and sent along.
import { existsSync } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { decodeFile, parseClientFile } from "@moldau/base";
import type { ClientOptions } from "@moldau/client";
import { isMirrorConnectionKey, MIRROR_FILE_KEYS, type MirrorSource } from "@moldau/extensions";
import { usageError } from "../errors";
import { parseBootstrap } from "../parse-options";
import type { Terminal } from "../terminal/terminal";
import { withProvidedValues } from "./client-file";
import { loginFile, readSettings } from "./target";

/** The cluster keeps the files in its metadata. Java's list of public CAs has less than 200 KiB. */
const FILE_BYTES_MAX = 512 * 1024;

interface SourceFlags {
  bootstrap?: readonly string[] | undefined;
  configFile?: string | undefined;
  env: Terminal["env"];
}

/**
 * The source of a mirror, from `--source` and `--source-config`. The result needs no file or variable of this machine.
 * Rejects with a usage error that shows no secret.
 */
export async function readMirrorSource(flags: SourceFlags): Promise<MirrorSource> {
  const { bootstrap, configFile } = flags;
  const { settings, local } = await readSourceConfig(flags);
  // This reports what no client can use, and references that no provider has replaced.
  const client = await readSettings(settings, local);
  const addresses = bootstrap?.length ? bootstrap : client.bootstrap;
  if (!addresses?.length) {
    throw usageError("the source has no address; pass --source HOST:PORT, or set bootstrap.servers in --source-config");
  }
  const source = { bootstrap: parseBootstrap(addresses.join()) };
  if (configFile === undefined) return source;
  const properties = new Map([...settings].filter(([key]) => isMirrorConnectionKey(key)));
  const jaas = client.sasl && !properties.has("sasl.jaas.config") ? await loginFile(local) : undefined;
  if (jaas !== undefined) properties.set("sasl.jaas.config", await clientModuleOf(jaas));
  const files = new Map<string, string>();
  for (const key of client.tls ? MIRROR_FILE_KEYS : []) {
    const path = properties.get(key)?.trim();
    // For librdkafka, "probe" means the system's CAs.
    if (!path || (key === "ssl.ca.location" && path === "probe")) continue;
    properties.set(key, path);
    files.set(path, (await readBytes(locate(path, configFile), key)).toString("base64"));
  }
  return { ...source, properties: Object.fromEntries(properties), files: Object.fromEntries(files) };
}

/** Returns the TLS and SASL options with which this program itself connects to the source. */
export async function readSourceLogin(flags: SourceFlags): Promise<Pick<ClientOptions, "tls" | "sasl">> {
  const { settings, local } = await readSourceConfig(flags);
  const located = new Map(settings);
  for (const key of MIRROR_FILE_KEYS) {
    const path = settings.get(key)?.trim();
    if (path && path !== "probe") located.set(key, locate(path, flags.configFile!));
  }
  const { tls, sasl } = await readSettings(located, local);
  return { tls, sasl };
}

async function readSourceConfig({ configFile, env }: SourceFlags) {
  const text = configFile === undefined ? "" : await readText(configFile, "--source-config");
  const settings = withProvidedValues(parseClientFile(text), { env });
  return { settings, local: { env, readFile: (path: string) => readText(path, "the JAAS file") } };
}

function locate(path: string, configFile: string): string {
  return existsSync(path) ? path : resolve(dirname(configFile), path);
}

/** The section KafkaClient of a JAAS file, as a value of sasl.jaas.config. */
async function clientModuleOf(text: string): Promise<string> {
  const { readJaasFile } = await import("@moldau/sasl");
  const { className, options } = readJaasFile(text).get("KafkaClient")![0]!;
  const quoted = (value: string) =>
    `"${value.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n").replaceAll("\r", "\\r")}"`;
  return `${[className, "required", ...[...options].map(([key, value]) => `${key}=${quoted(value)}`)].join(" ")};`;
}

async function readText(path: string, what: string): Promise<string> {
  return decodeFile(await readBytes(path, what));
}

async function readBytes(path: string, what: string): Promise<Buffer> {
  let bytes: Buffer;
  try {
    bytes = (await stat(path)).isDirectory() ? await readHashedCertificates(path) : await readFile(path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    // A long value may be a key that was given instead of its path.
    const shown = path.length > 255 || path.includes("BEGIN ") ? "its file" : path;
    const cause = code === "ENOENT" ? "there is no such file" : (code ?? message);
    throw usageError(`${what}: cannot read ${shown}: ${cause}`);
  }
  if (bytes.length <= FILE_BYTES_MAX) return bytes;
  throw usageError(`${what}: ${path} has more than ${FILE_BYTES_MAX / 1024} KiB; keep only what the source needs`);
}

/** librdkafka's ssl.ca.location may be a directory, in which OpenSSL finds certificates by the hashes of their names. */
async function readHashedCertificates(directory: string): Promise<Buffer> {
  const names = (await readdir(directory)).filter((name) => /^[\da-f]{8}\.\d+$/.test(name));
  if (names.length === 0) throw new Error("it is a directory; name the file");
  return Buffer.from((await Promise.all(names.map((name) => readFile(join(directory, name), "utf8")))).join("\n"));
}
