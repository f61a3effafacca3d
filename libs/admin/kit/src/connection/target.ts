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

/** Where a command goes, and how it logs in there. */
export interface Target extends Pick<ClientOptions, "bootstrap" | "tls" | "sasl"> {
  /** All that the file or profile says. */
  properties: ReadonlyMap<string, string>;
}

export const DEFAULT_BOOTSTRAP = "127.0.0.1:9092";

/**
 * Finds out which cluster is meant. A file or profile that is named for this command counts first, then the environment, then the profile that
 * `moldau profile use` has chosen. That one counts only as a whole: its login is never sent to an address from elsewhere.
 */
export async function targetOf(flags: TargetFlags, terminal: Terminal): Promise<Target> {
  const { env } = terminal;
  if (flags.commandConfig !== undefined && flags.profile !== undefined) {
    throw usageError("--command-config cannot be combined with --profile");
  }
  const isNamed = (flags.commandConfig ?? flags.profile) !== undefined;
  const elsewhere = flags.bootstrap ?? env.MOLDAU_BOOTSTRAP;
  const profile = flags.profile ?? (env.MOLDAU_PROFILE || (elsewhere ? undefined : await chosenProfile(terminal)));
  // A profile is always in Java's format, also if it was made from a file of kcat.
  const properties =
    flags.commandConfig !== undefined
      ? await readClientFile(flags.commandConfig, terminal)
      : profile !== undefined
        ? withProvidedValues(parseProperties(await readProfile(terminal, profile)), terminal)
        : undefined;
  const read = properties === undefined ? {} : await readSettings(properties, terminal);
  const own = read.bootstrap?.join();
  const bootstrap = flags.bootstrap ?? ((isNamed && own) || env.MOLDAU_BOOTSTRAP || own || DEFAULT_BOOTSTRAP);
  return { ...read, bootstrap: parseBootstrap(bootstrap), properties: properties ?? new Map() };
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
