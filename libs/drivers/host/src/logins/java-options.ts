/** Environment variables. Authentication reads the Java system properties that Kafka's start scripts pass in KAFKA_OPTS. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { decodeFile, JAAS_FILE_PROPERTY, systemProperty } from "@moldau/base";
import { ConfigError, mountedJaasFile } from "@moldau/config";
import { type JaasModule, readJaasFile } from "@moldau/sasl";

export type Variables = Readonly<Record<string, string | undefined>>;

/** The value of `-Dname=value`, with or without quotes. */
export function javaProperty({ KAFKA_OPTS = "" }: Variables, name: string): string | undefined {
  return systemProperty(KAFKA_OPTS, name);
}

/**
 * Reads the sections of the JAAS file; none if there is no such file.
 * @throws ConfigError
 */
export function readLoginFile(variables: Variables): ReadonlyMap<string, readonly JaasModule[]> {
  const property = javaProperty(variables, JAAS_FILE_PROPERTY);
  const named = property || mountedJaasFile(variables);
  if (!named) return new Map();
  try {
    return readJaasFile(decodeFile(readFileSync(named.startsWith("file:") ? fileURLToPath(named) : named)));
  } catch (error) {
    const where = property ? `KAFKA_OPTS: ${named} (${JAAS_FILE_PROPERTY})` : named;
    throw new ConfigError(`${where} cannot be used: ${(error as Error).message}`);
  }
}

/**
 * Returns the login modules of the listener's own section, or else of the general section `KafkaServer`. Source:
 * JaasContext.loadServerContext.
 */
export function modulesOf(
  sections: ReadonlyMap<string, readonly JaasModule[]>,
  listenerName: string,
): readonly JaasModule[] {
  return sections.get(`${listenerName.toLowerCase()}.KafkaServer`) ?? sections.get("KafkaServer") ?? [];
}
