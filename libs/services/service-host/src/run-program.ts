import { readFile } from "node:fs/promises";
import { decodeFile } from "@moldau/base";
import type { ServiceDefinition } from "@moldau/services-kit";
import { writeStandard } from "@moldau/telemetry";
import { runService } from "./run-service";

/** The main function of a service's program. It ends the process. */
export async function runServiceProgram(definition: ServiceDefinition, usage: string): Promise<void> {
  const [file, ...more] = process.argv.slice(2);
  if (file === "--help" || file === "-h") return writeStandard(1, `${usage}\n`);
  try {
    if (file?.startsWith("-") || more.length > 0) throw new Error("expected one properties file, or none; see --help");
    const service = await definition.configure({ text: file && decodeFile(await readFile(file)), env: process.env });
    process.exit(await runService(definition, service, (line) => writeStandard(1, `${line}\n`)));
  } catch (error) {
    writeStandard(2, `${definition.name}: ${(error as Error).message}\n`);
    process.exit(1);
  }
}
