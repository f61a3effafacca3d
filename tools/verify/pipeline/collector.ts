// The OTLP receiver of the OpenTelemetry Collector, built from its Go modules.
import { execFile, spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { freePort, Program } from "../../support/cluster";
import { temporaryFolder } from "../../support/suites";
import { type Span, spansOf } from "./spans";

export interface Collector {
  readonly url: string;
  readonly spans: readonly Span[];
  readonly program: Program;
}

export async function startCollector(protocol: "http" | "grpc" = "http"): Promise<Collector> {
  const binary = join(temporaryFolder("collector"), "otlp-receiver");
  await promisify(execFile)("go", ["build", "-buildvcs=false", "-o", binary], {
    cwd: join(__dirname, "otlp-receiver"),
  });
  const address = `127.0.0.1:${await freePort()}`;
  const program = new Program(spawn(binary, [protocol, address]));
  const spans: Span[] = [];
  createInterface({ input: program.child.stdout! }).on("line", (line) => spans.push(...spansOf(line)));
  await program.printed(/ready/);
  return { url: `http://${address}`, spans, program };
}
