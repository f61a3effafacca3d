// Creates the OpenTelemetry spans of a Connect task. A sampled record has a span at its source and one at each sink. The main
// thread keeps and exports them.
import type { Header, IncomingRecord } from "@moldau/client";
import type { RequestTrace } from "@moldau/connect";
import {
  type Attributes,
  parseTraceparent,
  RecordTracer,
  type Span,
  type TracedRecord,
  traceHeadersOf,
} from "@moldau/telemetry";
import type { Connector } from "./connector";

export class Tracer {
  private readonly records: RecordTracer;
  private readonly attributes: Attributes;

  constructor(
    private readonly connector: Connector,
    taskId: number,
  ) {
    const { name, scope } = connector;
    this.attributes = {
      "moldau.connect.connector": name,
      "moldau.connect.task": taskId,
      "moldau.acl.topics": `${scope.worker.groupId}.${name}`,
    };
    this.records = new RecordTracer(scope.spans, "moldau-connect", this.attributes);
  }

  startSource(topic: string, headers: readonly Header[] = []): TracedRecord | undefined {
    return this.records.send(topic, headers, this.connector.scope.worker.sampleRatio ?? 0);
  }

  startSink(record: IncomingRecord): Span | undefined {
    return this.records.process(record)?.span;
  }

  /**
   * Traces a sink's HTTP request, which carries several records. Each record with a span gets a child span for the request. The
   * request's `traceparent` can name only one of them, that of the first sampled record, so the others link to it. The spans
   * name only the host, because a path or a query may contain a secret.
   */
  startRequest(
    entries: readonly { incoming: IncomingRecord; span: Span | undefined }[],
    { method, url }: { method: string; url: URL },
  ): RequestTrace {
    const sampled = entries.filter(({ span }) => span !== undefined);
    const spans = sampled.map(({ span }) => {
      const host = this.connector.scope.redact(url.hostname);
      const attributes = { "http.request.method": method, "server.address": host, ...this.attributes };
      return span!.child(method, { kind: "client", attributes });
    });
    const contexts = sampled.map(({ incoming }) => traceHeadersOf(incoming.headers));
    // A record can also have a span only because a user is watching traces. Such a span must not change the request's headers.
    const index = contexts.findIndex((context) => parseTraceparent(context?.traceparent ?? "")?.sampled);
    const first = spans[index];
    if (first) for (const other of spans) if (other !== first) other.link(first.traceparent);
    const context = contexts[index] ?? traceHeadersOf(entries[0]?.incoming.headers ?? []);
    return {
      headers: first ? { ...context, traceparent: first.traceparent } : (context ?? {}),
      end(status) {
        for (const span of spans) {
          if (status !== undefined) span.setAttribute("http.response.status_code", status);
          span.end(httpFailure(status));
        }
      },
    };
  }
}

function httpFailure(status: number | undefined): string | undefined {
  if (status === undefined) return "no response";
  return status >= 400 ? `HTTP ${status}` : undefined;
}
