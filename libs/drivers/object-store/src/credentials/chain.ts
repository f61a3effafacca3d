// The order in which sources of credentials are tried. A source that is configured but fails is an error: continuing with the next
// one would sign requests as someone else. Source: AWS SDKs and Tools Reference Guide, "Standardized credential providers".
import type { Section } from "../aws/shared-files";
import { ObjectStoreError } from "../object-store-error";
import { assumeRole, assumeRoleWithWebIdentity, fromContainer, fromSignIn } from "./aws-providers";
import { fromProcess } from "./credential-process";
import { type Credentials, credentialsOf, type Lookup, sourceFailure } from "./credentials";
import { fromInstance } from "./instance";

export type Source = (lookup: Lookup) => Promise<Credentials | undefined> | Credentials | undefined;

/** The values of a profile's `credential_source`. */
const NAMED_SOURCES = new Map<string, Source>([
  ["Environment", fromVariables],
  ["EcsContainer", fromContainer],
  ["Ec2InstanceMetadata", fromInstance],
]);

const SIGN_IN_KEYS = ["sso_session", "sso_start_url", "login_session"];

const CHAIN: readonly Source[] = [fromVariables, fromSelectedProfile, fromWebIdentity, fromContainer, fromInstance];

/**
 * Returns a function that finds credentials. After its first success it uses the same source, so the identity stays the
 * same. `onlyProfile` is set if the user has supplied a credentials file, which is then the only source. `keysName` is the
 * caller's setting for explicit keys, which the error message mentions.
 */
export function credentialChain(options: {
  onlyProfile: boolean;
  keysName?: string | undefined;
}): (lookup: Lookup) => Promise<Credentials> {
  let sources = options.onlyProfile ? [fromGivenKeys, fromSelectedProfile] : CHAIN;
  return async (lookup) => {
    for (const source of sources) {
      const credentials = await source(lookup);
      if (!credentials) continue;
      sources = [source];
      return credentials;
    }
    const { profileName } = lookup.config;
    const given = options.keysName === undefined ? "" : `${options.keysName}, `;
    throw new ObjectStoreError(
      "credentials",
      options.onlyProfile
        ? `no credentials for S3: the credentials file has no aws_access_key_id and aws_secret_access_key under [${profileName}]`
        : `no credentials for S3 in ${given}AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, the profile ${profileName}, a web identity, a container role or an instance role`,
    );
  };
}

function fromVariables({ config }: Lookup): Credentials | undefined {
  const [id, secret, token, expiration] = [
    "ACCESS_KEY_ID",
    "SECRET_ACCESS_KEY",
    "SESSION_TOKEN",
    "CREDENTIAL_EXPIRATION",
  ].map((name) => config.variable(`AWS_${name}`));
  if (!id && !secret) return undefined;
  return credentialsOf("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", { id, secret, token, expiration });
}

function fromWebIdentity(lookup: Lookup): Promise<Credentials> | undefined {
  const [tokenFile, arn, sessionName] = ["WEB_IDENTITY_TOKEN_FILE", "ROLE_ARN", "ROLE_SESSION_NAME"].map((name) =>
    lookup.config.variable(`AWS_${name}`),
  );
  if (!tokenFile) return undefined;
  if (!arn) throw sourceFailure("AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ROLE_ARN is not set");
  return assumeRoleWithWebIdentity(lookup, { arn, sessionName }, tokenFile);
}

/** Keys in a file that the user has named are used as they are, whichever role the config file has for their profile. */
function fromGivenKeys(lookup: Lookup): Promise<Credentials | undefined> | undefined {
  const config = lookup.config.withoutConfigFile();
  const profile = config.profile();
  const hasOnlyKeys = profile?.has("aws_access_key_id") && !profile.has("role_arn");
  return hasOnlyKeys ? fromSelectedProfile({ ...lookup, config }) : undefined;
}

function fromSelectedProfile(lookup: Lookup): Promise<Credentials | undefined> | undefined {
  const { config } = lookup;
  return config.namedProfile || config.profile() ? fromProfile(lookup, config.profileName, []) : undefined;
}

/**
 * Returns the credentials of a profile: its keys, a role that it assumes, a process's output, or a cached sign-in. `referrers`
 * are the profiles that led to this one through `source_profile`.
 */
async function fromProfile(
  lookup: Lookup,
  name: string,
  referrers: readonly string[],
): Promise<Credentials | undefined> {
  const source = `the profile ${name}`;
  const profile = lookup.config.profile(name);
  if (!profile) throw sourceFailure(source, "neither the config file nor the credentials file has it");
  const [id, secret, token] = ["access_key_id", "secret_access_key", "session_token"].map((key) =>
    profile.get(`aws_${key}`),
  );
  const keys = id || secret ? () => credentialsOf(source, { id, secret, token, expiration: undefined }) : undefined;
  // A source profile's own keys end a chain of roles. That also lets a profile be its own source.
  if (keys && referrers.length > 0) return keys();
  if (referrers.includes(name))
    throw sourceFailure(source, `source_profile forms a cycle: ${[...referrers, name].join(", ")}`);

  const arn = profile.get("role_arn");
  const role = arn && {
    arn,
    sessionName: profile.get("role_session_name"),
    externalId: profile.get("external_id"),
    durationSeconds: profile.get("duration_seconds"),
  };
  const hasSource = profile.has("source_profile") || profile.has("credential_source");
  if (role && hasSource) return assumeRole(lookup, role, await fromSourceOf(lookup, name, profile, referrers));
  if (keys) return keys();
  const tokenFile = profile.get("web_identity_token_file");
  const command = profile.get("credential_process");
  if (role && tokenFile) return assumeRoleWithWebIdentity(lookup, role, tokenFile);
  if (role) throw sourceFailure(source, "role_arn needs source_profile, credential_source or web_identity_token_file");
  if (command) return fromProcess(lookup, name, command);
  if (SIGN_IN_KEYS.some((key) => profile.has(key))) return fromSignIn(lookup, name);
  return profile.has("credential_source") ? fromSourceOf(lookup, name, profile, referrers) : undefined;
}

/** Returns the credentials with which a profile assumes its role, from its `source_profile` or its `credential_source`. */
async function fromSourceOf(
  lookup: Lookup,
  name: string,
  profile: Section,
  referrers: readonly string[],
): Promise<Credentials> {
  const source = `the profile ${name}`;
  const sourceProfile = profile.get("source_profile");
  const sourceName = profile.get("credential_source");
  if (profile.has("mfa_serial")) {
    const remedy = `use another profile with credential_process = aws configure export-credentials --profile ${name}`;
    throw sourceFailure(source, `mfa_serial needs a prompt; ${remedy}`);
  }
  if (sourceProfile && sourceName) throw sourceFailure(source, "it has both source_profile and credential_source");
  const find = sourceProfile
    ? () => fromProfile(lookup, sourceProfile, [...referrers, name])
    : NAMED_SOURCES.get(sourceName!);
  if (!find) throw sourceFailure(source, `credential_source must be one of ${[...NAMED_SOURCES.keys()].join(", ")}`);
  const credentials = await find(lookup);
  if (!credentials) throw sourceFailure(source, `its source ${sourceProfile ?? sourceName} has no credentials`);
  return credentials;
}
