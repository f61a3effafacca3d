import { fileURLToPath } from "node:url";
import { JAAS_FILE_PROPERTY, systemProperty } from "@moldau/base";
import type { ClientOptions } from "@moldau/client";
import { isKafkaClientError, usageError } from "../errors";
import { parseProperties } from "./properties";
import { parseBootstrap } from "../parse-options";
import type { Terminal } from "../terminal/terminal";
import { readClientFile, withProvidedValues } from "./client-file";
import { chosenProfile, readProfile } from "./profiles";

export interface TargetFlags {
  /** Only if given on the command line. */
  bootstrap?: string | undefined;
  commandConfig?: string | undefined;
  profile?: string | undefined;
}

/** The cluster that a command connects to, and the command's credentials. */
export interface Target extends Pick<ClientOptions, "bootstrap" | "tls" | "sasl"> {
  /** All settings of the file or profile. */
  properties: ReadonlyMap<string, string>;
}

export const DEFAULT_BOOTSTRAP = "127.0.0.1:9092";

/**
 * Determines the cluster that a command connects to. The order of precedence is: `--bootstrap`, a file or profile that a flag
 * names, the environment, and the default profile of `moldau profile use`. The default profile is ignored if a flag or the
 * environment gives an address, so that its credentials are never sent to that address.
 */
export async function targetOf(flags: TargetFlags, terminal: Terminal): Promise<Target> {
  const { env } = terminal;
  if (flags.commandConfig !== undefined && flags.profile !== undefined) {
    throw usageError("--command-config cannot be combined with --profile");
  }
  const properties = await propertiesOf(flags, terminal);
  const settings = properties === undefined ? {} : await readSettings(properties, terminal);
  const fromFile = settings.bootstrap?.join();
  const isFileNamed = flags.commandConfig !== undefined || flags.profile !== undefined;
  const configured = isFileNamed ? fromFile || env.MOLDAU_BOOTSTRAP : env.MOLDAU_BOOTSTRAP || fromFile;
  const bootstrap = flags.bootstrap ?? (configured || DEFAULT_BOOTSTRAP);
  return { ...settings, bootstrap: parseBootstrap(bootstrap), properties: properties ?? new Map() };
}

/** Reads the client file or the profile that applies to a command, if there is one. */
async function propertiesOf(flags: TargetFlags, terminal: Terminal): Promise<Target["properties"] | undefined> {
  if (flags.commandConfig !== undefined) return readClientFile(flags.commandConfig, terminal);
  const { env } = terminal;
  const address = flags.bootstrap ?? env.MOLDAU_BOOTSTRAP;
  const profile = flags.profile ?? (env.MOLDAU_PROFILE || (address ? undefined : await chosenProfile(terminal)));
  if (profile === undefined) return undefined;
  // A profile is always in Java's format, also if it was made from a file of kcat.
  return withProvidedValues(parseProperties(await readProfile(terminal, profile)), terminal);
}

/** Reads a properties file of a Java client or of librdkafka. Rejects with a usage error for what cannot be done here. */
export async function readSettings(
  properties: string | ReadonlyMap<string, string>,
  terminal: Pick<Terminal, "env" | "readFile">,
): Promise<Partial<ClientOptions>> {
  const { optionsFromProperties } = await import("@moldau/client");
  try {
    return await optionsFromProperties(properties, { loginFile: await loginFile(terminal), env: terminal.env });
  } catch (error) {
    throw isKafkaClientError(error) ? usageError(error.message) : error;
  }
}

/** The file that KAFKA_OPTS names for Kafka's tools. */
export async function loginFile({ env, readFile }: Pick<Terminal, "env" | "readFile">): Promise<string | undefined> {
  const path = systemProperty(env.KAFKA_OPTS ?? "", JAAS_FILE_PROPERTY);
  return path ? readFile(/^file:\//.test(path) ? fileURLToPath(path) : path.replace(/^file:/, "")) : undefined;
}
