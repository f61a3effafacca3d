// Finds the password of a KafkaUser document: in an environment variable, a file, the folder of --secrets, or a Kubernetes
// Secret among the input files.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { Place, Resource } from "../planner/resource";
import { errorAt } from "../problems";
import { isMapping } from "./documents";
import { decodeLines, unreadable } from "./find-files";
import type { SecretReference } from "./kinds";

export interface SecretSources {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** A directory with a folder for each secret, and with a file for each key, as Kubernetes mounts them. */
  readonly secretsDir?: string | undefined;
}

/** Reads a file that a document names. */
export function readBeside(at: Place, path: string): string {
  const file = resolve(dirname(at.file), path);
  try {
    return decodeLines(readFileSync(file));
  } catch (error) {
    throw errorAt(at, unreadable(file, error));
  }
}

export class Secrets {
  /** `manifests` are the Kubernetes Secrets among the files. */
  constructor(
    private readonly sources: SecretSources,
    private readonly manifests: readonly Record<string, unknown>[],
  ) {}

  /**
   * Returns the password as `secret`. Without a reference, it is looked up where Strimzi keeps it: under `password` in the
   * secret with the user's name. If it is not there, the result has `passwordFile`, the path at which to save a generated one.
   */
  passwordOf(
    user: { name: string; namespace?: string },
    reference: SecretReference | undefined,
    at: Place,
  ): Pick<Resource, "secret" | "passwordFile"> {
    const { env, file, secretKeyRef: { name, key } = { name: user.name, key: "password" } } = reference ?? {};
    const { secretsDir } = this.sources;
    const mounted = secretsDir && resolve(join(secretsDir, fileName(name), fileName(key)));
    const read = (path: string) => readBeside(at, path).replace(/\n+$/, "");
    let secret: string | undefined;
    if (env !== undefined) secret = this.sources.env[env];
    else if (file !== undefined) secret = read(file);
    else
      secret =
        mounted && existsSync(mounted) ? read(mounted) : this.inManifests({ name, key, namespace: user.namespace }, at);
    if (secret === "") throw errorAt(at, `the password of ${user.name} is empty`);
    if (secret !== undefined) return { secret };
    if (reference === undefined) return { passwordFile: mounted };
    if (env !== undefined) throw errorAt(at, `the environment variable ${env} is not set`);
    const remedy = mounted ? `save it as ${mounted}` : `pass --secrets with a folder that has the file ${name}/${key}`;
    throw errorAt(at, `the key ${key} of the secret ${name} was not found; ${remedy}`);
  }

  private inManifests(
    { name, key, namespace }: { name: string; key: string; namespace?: string },
    at: Place,
  ): string | undefined {
    const isWanted = ({ metadata }: Record<string, unknown>): boolean => {
      if (!isMapping(metadata) || metadata.name !== name) return false;
      // The namespaces are compared only if the user and the Secret both have one.
      return !namespace || (metadata.namespace ?? namespace) === namespace;
    };
    const { data, stringData } = this.manifests.find(isWanted) ?? {};
    const [plain, encoded] = [stringData, data].map((values) => (isMapping(values) ? values[key] : undefined));
    if ((plain ?? encoded) === undefined) return undefined;
    // The text of a value that SOPS has encrypted is in git, and must not become a password.
    if (typeof plain === "string" && !plain.startsWith("ENC[")) return plain;
    if (plain === undefined && typeof encoded === "string") {
      const decoded = Buffer.from(encoded, "base64").toString();
      if (Buffer.from(decoded).toString("base64") === encoded.replace(/\s/g, "")) return decoded;
    }
    throw errorAt(at, `the key ${key} of the secret ${name} must be unencrypted text in stringData, or base64 in data`);
  }
}

/** Escapes a name, so that it cannot lead out of the folder and is valid on Windows. */
function fileName(name: string): string {
  return encodeURIComponent(name).replaceAll("*", "%2A").replace(/\.$/, "%2E");
}
