// The OTLP receiver of the OpenTelemetry Collector, built from its Go modules.
import { execFile, spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { freePort, Program } from "../../support/cluster";
import { temporaryFolder } from "../../support/suites";

type Attributes = { key: string; value: { stringValue?: string; intValue?: string } }[];

interface OtlpSpan {
  traceId: string;
  spanId: string;
  parentSpanId?: string;
  name: string;
  attributes?: Attributes;
  status?: { message?: string };
}

interface Export {
  resourceSpans: { resource: { attributes: Attributes }; scopeSpans: { spans: OtlpSpan[] }[] }[];
}

/** `label` is `SERVICE: NAME`. */
export type Span = OtlpSpan & { label: string };

export interface Collector {
  readonly url: string;
  readonly spans: readonly Span[];
  readonly program: Program;
}

export function attributeOf({ attributes }: { attributes?: Attributes }, name: string): string | undefined {
  const value = attributes?.find(({ key }) => key === name)?.value;
  return value?.stringValue ?? value?.intValue;
}

export async function startCollector(): Promise<Collector> {
  const binary = join(temporaryFolder("collector"), "otlp-receiver");
  await promisify(execFile)("go", ["build", "-buildvcs=false", "-o", binary], {
    cwd: join(__dirname, "otlp-receiver"),
  });
  const address = `127.0.0.1:${await freePort()}`;
  const program = new Program(spawn(binary, [address]));
  const spans: Span[] = [];
  createInterface({ input: program.child.stdout! }).on("line", (line) => {
    for (const { resource, scopeSpans } of (JSON.parse(line) as Export).resourceSpans) {
      const service = attributeOf(resource, "service.name");
      for (const span of scopeSpans.flatMap((scope) => scope.spans))
        spans.push({ ...span, label: `${service}: ${span.name}` });
    }
  });
  await program.printed(/ready/);
  return { url: `http://${address}`, spans, program };
}
