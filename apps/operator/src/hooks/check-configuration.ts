import { parseProperties } from "@moldau/base";
import { brokerDefinitionOf, loadConfig } from "@moldau/config";
import type { RoleConfiguration } from "../core/release";

/** Stands for a value that only the role's pod can read. */
const OPAQUE = "known-only-when-the-pod-starts-and-not-before";
const EXAMPLE_ADDRESS = "192.0.2.1";

/**
 * Validates a role's configuration with the role's own code, in a Helm hook before an upgrade, and returns the problems. The
 * hook's Job has neither the Secrets nor the volumes of the role. Values that depend on them are replaced by `OPAQUE`, and
 * errors about those values are dropped.
 */
export async function configurationProblems(configuration: RoleConfiguration): Promise<string[]> {
  const { set, role } = configuration;
  const env: Record<string, string> = {};
  for (const { name, value } of configuration.env)
    env[name] = value === undefined || value.includes("$(") ? OPAQUE : value;
  env.POD_IP = EXAMPLE_ADDRESS;
  const resolve = (_reference: string, variable: string | undefined) => env[variable ?? ""] ?? OPAQUE;
  // References to config providers, such as ${env:NAME} and ${file:path:key}, are replaced.
  const text = configuration.properties.replace(/\$\{(?:env:(\w+)|\w+:[^}]*)\}/g, resolve);
  const settings = new Map(parseProperties(text).map(({ key, value }) => [key, value]));
  const isService = role === "sql" || role === "connect";
  try {
    if (isService) await configureService(role, text, env);
    else loadConfig({ overrides: settings, env, hostName: `${set}-0`, strict: true });
    return [];
  } catch (error) {
    // Error lines that mention an opaque value's key, or a path of a service, are dropped.
    const unverifiable = [
      ...[...settings].filter(([key]) => isService || brokerDefinitionOf(key)),
      ...Object.entries(env),
    ]
      .filter(([, value]) => value.includes(OPAQUE) || (isService && value.startsWith("/")))
      .flatMap(([key, value]) => (isService ? [key, value] : [key]));
    return (error as Error).message
      .split("\n")
      .filter((line) => !unverifiable.some((each) => line.includes(each)))
      .map((line) => `${set}: ${line.replace(/^-o /, "").replaceAll(OPAQUE, "…")}`);
  }
}

async function configureService(role: "sql" | "connect", text: string, env: Record<string, string>): Promise<void> {
  const service =
    role === "sql"
      ? (await import("@moldau/sql-server")).sqlService
      : (await import("@moldau/connect-worker")).connectService;
  await service.configure({ text, env, flags: { "bootstrap.servers": "localhost:9092" } });
}
