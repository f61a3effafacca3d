// The settings that AWS's tools share: environment variables, and the profiles in `~/.aws/config` and `~/.aws/credentials`. A
// variable takes precedence over the profile.
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { decodeFile } from "@moldau/base";
import { errnoOf } from "@moldau/disk";
import type { Environment } from "@moldau/http-client";
import { ObjectStoreError } from "../object-store-error";
import { NO_HEADING, parseSharedFile, type Section } from "./shared-files";

type SharedFile = ReadonlyMap<string, Section>;

export class AwsConfig {
  private constructor(
    readonly env: Environment,
    private readonly config: SharedFile,
    private readonly credentials: SharedFile,
  ) {}

  /** `credentialsText` takes the place of the shared credentials file. */
  static async load(env: Environment, credentialsText?: string): Promise<AwsConfig> {
    const config = await readSharedFile(env, "AWS_CONFIG_FILE", "config");
    const credentials =
      credentialsText === undefined
        ? await readSharedFile(env, "AWS_SHARED_CREDENTIALS_FILE", "credentials")
        : parseSharedFile(credentialsText, "the credentials file");
    return new AwsConfig(env, config, credentials);
  }

  /** The profile that the environment names, if it names one. */
  get namedProfile(): string | undefined {
    return this.variable("AWS_PROFILE") ?? this.variable("AWS_DEFAULT_PROFILE");
  }

  get profileName(): string {
    return this.namedProfile ?? "default";
  }

  /** Returns these settings without the config file, whose roles and tokens then do not apply. */
  withoutConfigFile(): AwsConfig {
    return new AwsConfig(this.env, new Map(), this.credentials);
  }

  /** Merges both files. Lines of the credentials file that precede every heading belong to each profile. */
  profile(name = this.profileName): Section | undefined {
    const parts = [
      this.config.get(`profile ${name}`) ?? (name === "default" ? this.config.get(name) : undefined),
      this.credentials.get(NO_HEADING)?.size ? this.credentials.get(NO_HEADING) : undefined,
      this.credentials.get(name),
    ].filter((part) => part !== undefined);
    return parts.length === 0 ? undefined : new Map(parts.flatMap((part) => [...part].filter(([, value]) => value)));
  }

  /** An empty variable counts as absent. */
  variable(name: string): string | undefined {
    return this.env[name]?.trim() || undefined;
  }

  /** The variable `AWS_NAME`, or else `name` in the profile. */
  setting(name: string): string | undefined {
    return this.variable(`AWS_${name.toUpperCase()}`) ?? this.profile()?.get(name);
  }

  isOn(name: string): boolean {
    const value = (this.setting(name) ?? this.profile()?.get(`s3.${name}`) ?? "false").toLowerCase();
    if (value === "true" || value === "false") return value === "true";
    throw new ObjectStoreError("settings", `AWS_${name.toUpperCase()} or the profile's ${name} must be true or false`);
  }

  /** Source: AWS SDKs and Tools Reference Guide, "Service-specific endpoints". */
  endpointOf(service: "s3" | "sts"): string | undefined {
    if (this.isOn("ignore_configured_endpoint_urls")) return undefined;
    const services = this.profile()?.get("services");
    return (
      this.variable(`AWS_ENDPOINT_URL_${service.toUpperCase()}`) ??
      this.variable("AWS_ENDPOINT_URL") ??
      (services ? this.config.get(`services ${services}`)?.get(`${service}.endpoint_url`) : undefined) ??
      this.profile()?.get("endpoint_url")
    );
  }
}

function homeOf({ HOME, USERPROFILE, HOMEDRIVE = "C:", HOMEPATH }: Environment): string | undefined {
  const windowsHome = HOMEPATH ? HOMEDRIVE + HOMEPATH : undefined;
  return HOME || USERPROFILE || windowsHome;
}

async function readSharedFile(env: Environment, variable: string, name: string): Promise<SharedFile> {
  const home = homeOf(env);
  const named = env[variable];
  const path = named ? named.replace(/^~(?=[\\/])/, () => home ?? "~") : home && join(home, ".aws", name);
  if (!path) return new Map();
  let text: string;
  try {
    text = decodeFile(await readFile(path));
  } catch (error) {
    // A container's user often has a home directory that it cannot enter.
    const absent = named ? ["ENOENT"] : ["ENOENT", "ENOTDIR", "EACCES"];
    if (absent.includes(errnoOf(error) ?? "")) return new Map();
    throw new ObjectStoreError("settings", `cannot read ${path} (${(error as Error).message}); check ${variable}`);
  }
  return parseSharedFile(text, path);
}
