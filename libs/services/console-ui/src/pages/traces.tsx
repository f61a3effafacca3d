import type { Trace, TraceRow } from "@moldau/console-api";
import { Await, Badge, Facts, Heading } from "../parts/basics";
import { Form } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { events, read } from "../state/api";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { visible } from "../text/layout";
import { millis, time, UNKNOWN } from "../text/units";

const columns: Column<TraceRow>[] = [
  {
    title: "Request",
    look: "long",
    cell: ({ id, request, error }) => (
      <>
        <a href={href(["traces", id])}>{request}</a> {error && <Badge tone="bad">failed</Badge>}
      </>
    ),
  },
  { title: "Client", look: "long", cell: ({ clientId }) => clientId || UNKNOWN },
  { title: "Topic or group", look: "long minor", cell: ({ subject }) => subject || UNKNOWN },
  { title: "Slowest part", look: "minor", cell: ({ slowest }) => slowest },
  { title: "Began", look: "minor muted", cell: ({ startMs }) => time(startMs).slice(0, 19) },
  { title: "Took", look: "number", cell: ({ workMs }) => millis(workMs) },
];

async function sample(): Promise<void> {
  await read("traces", { sample: true, size: 1 });
  events.dispatchEvent(new Event("changed"));
}

export function TracesPage() {
  return (
    <>
      <Heading
        title="Traces"
        note="Slow, failed and sampled requests, the slowest first. Waiting for new records does not count."
      >
        <Form action="Sample for 3 s" submit={sample} />
      </Heading>
      <List
        name="traces"
        params={{}}
        columns={columns}
        keyOf={({ id }) => id}
        empty={
          <>
            No request has failed or taken longer than <code>moldau.trace.slow.ms</code>.
          </>
        }
      />
    </>
  );
}

export function TracePage({ id }: { id: string }) {
  const loaded = useRead("trace", { id }, { refreshes: false });
  return (
    <>
      <Heading
        above="Traces"
        title={loaded.data ? `${loaded.data.request} ${loaded.data.subject}` : "Trace"}
        note={`Trace ${id}`}
      />
      <Await loaded={loaded}>
        {(trace) => (
          <>
            <Facts of={{ Took: millis(trace.durationMs), "Slowest part": trace.slowest, Began: time(trace.startMs) }} />
            {trace.error && <p class="notice bad">{trace.error}</p>}
            <Waterfall {...trace} />
          </>
        )}
      </Await>
    </>
  );
}

function Waterfall({ parts, durationMs: wholeMs }: Trace) {
  const share = (ms: number) => `${(100 * ms) / wholeMs}%`;
  return (
    <div class="card waterfall">
      {parts.map(({ label, place, depth, atMs, durationMs, isSlowest, error, attributes }) => (
        <details>
          <summary>
            <span style={{ paddingLeft: `${0.8 * depth}em` }}>{label}</span>
            <span class="muted minor">{place}</span>
            <span>
              <i
                class={error ? "bad" : isSlowest ? "warn" : "accent"}
                style={{ marginLeft: share(atMs), width: share(durationMs) }}
              />
            </span>
            <span class={isSlowest ? "number late" : "number"}>{millis(durationMs)}</span>
          </summary>
          <dl class="pairs mono">
            {Object.entries({ "began after": millis(atMs), ...attributes, ...(error && { error }) }).map(
              ([name, value]) => (
                <>
                  <dt>{name}</dt>
                  <dd>{visible(String(value))}</dd>
                </>
              ),
            )}
          </dl>
        </details>
      ))}
    </div>
  );
}
