import type { Command } from "commander";
import { type Session, targetFlags, usageError, waitsForCluster } from "@moldau/admin-kit";
import type { ServiceDefinition } from "@moldau/services-kit";

interface ServiceFlags {
  /** The command that has the flags for the cluster. */
  readonly program: Command;
  readonly file: string | undefined;
  readonly bootstrapKey?: string;
  /** The values of flags, by configuration key. */
  readonly keys: Readonly<Record<string, string | undefined>>;
}

/** Runs an HTTP service in this process. Commands load a service only for this call, so that all others start fast. */
export async function serve(session: Session, definition: ServiceDefinition, given: ServiceFlags): Promise<void> {
  const { terminal } = session;
  const { file, bootstrapKey = "bootstrap.servers" } = given;
  const client = await session.clientOptions();
  const namesCluster = Object.values(targetFlags(given.program)).some(Boolean);
  const flags = { ...given.keys, [bootstrapKey]: namesCluster ? client.bootstrap.join() : undefined };
  const service = await definition
    .configure({ text: file && (await terminal.readFile(file)), env: terminal.env, client, flags })
    .catch((error: Error) => Promise.reject(usageError(error.message)));
  const reach = () => terminal.reach(service.client.bootstrap);
  const waitFor = waitsForCluster(terminal.env) ? reach : undefined;
  if (waitFor === undefined) await reach();
  const { runService } = await import("@moldau/service-host");
  const announce = (line: string, url: string) => session.print({ data: { url }, text: () => line });
  process.exitCode = await runService(definition, service, announce, waitFor).catch((error: NodeJS.ErrnoException) => {
    if (error.name === "ConfigError" || error.name === "TlsError") throw usageError(error.message);
    if (error.code !== "EADDRINUSE") throw error;
    throw usageError(
      `${error.message}; "moldau up" already includes a ${definition.title}, and --listen chooses another port`,
    );
  });
}
