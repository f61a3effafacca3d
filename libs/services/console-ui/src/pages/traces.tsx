import type { SlowGroup, Trace, TraceRow } from "@moldau/console-api";
import { Await, Badge, Facts, Heading } from "../parts/basics";
import { Form } from "../parts/forms";
import { type Column, List, Table } from "../parts/table";
import { events, read } from "../state/api";
import { useRead } from "../state/hooks";
import { href, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { count, millis, time, UNKNOWN } from "../text/units";

const columns: Column<TraceRow>[] = [
  {
    title: "Request",
    look: "long",
    cell: ({ id, request, error }) => (
      <>
        <a href={href(["traces", id])}>{request.split(/(?=\/)/).flatMap((segment) => [segment, <wbr />])}</a>{" "}
        {error && <Badge tone="bad">failed</Badge>}
      </>
    ),
  },
  { title: "Client", look: "long", cell: ({ clientId }) => visible(clientId) || UNKNOWN },
  { title: "Passes through", look: "long", cell: (row) => <Subjects {...row} /> },
  { title: "Slowest part", cell: ({ slowest }) => visible(slowest) },
  { title: "Began", look: "muted", cell: ({ startMs }) => time(startMs).slice(0, 19) },
  { title: "Took", look: "number", cell: ({ workMs }) => millis(workMs) },
];

const NAMES_MAX = 3;

const causeColumns: Column<SlowGroup>[] = [
  {
    title: "Slow or failed requests of the last 10 minutes",
    look: "long",
    cell: ({ share, text, traceId }) => (
      <a href={href(["traces", traceId])}>
        {share < 0.005 ? "<1" : Math.round(share * 100)} % {visible(text)}
      </a>
    ),
  },
  { title: "Clients", look: "long", cell: ({ clients }) => listed(clients) },
  { title: "Topics and groups", look: "long", cell: ({ topics, groups }) => listed([...topics, ...groups]) },
  { title: "Requests", look: "number", cell: ({ requests }) => count(requests) },
  { title: "Longest delay", look: "number", cell: ({ delayMs }) => millis(delayMs) },
];

function listed(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${count(names.length - NAMES_MAX)} more` : "";
  return names.slice(0, NAMES_MAX).join(", ") + more || UNKNOWN;
}

/** The causes of slow and failed requests, each with a link to its slowest trace. */
function Causes({ causes }: { causes: readonly SlowGroup[] }) {
  return causes.length === 0 ? null : <Table columns={causeColumns} rows={causes} keyOf={({ text }) => text} />;
}

/** The topics, queries and connectors that a trace passes through, each with a link to its own traces. */
function Subjects({ topics, queries, connectors, subject }: TraceRow) {
  const links = Object.entries({ topic: topics, query: queries, connector: connectors }).flatMap(([kind, names]) =>
    names.map((name) => (
      <a href={href(["traces"], { [kind]: name })} title={`Traces of this ${kind}`}>
        {visible(name)}
      </a>
    )),
  );
  return <>{links.length === 0 ? subject || UNKNOWN : links.flatMap((link, i) => (i > 0 ? [", ", link] : [link]))}</>;
}

function Problems({ problems }: Pick<Trace, "problems">) {
  return (
    <>
      {problems.map((problem) => (
        <p class="notice warn">{problem}</p>
      ))}
    </>
  );
}

/** Makes the servers sample requests for three seconds, and then reloads the list. */
async function sample(): Promise<void> {
  await read("traces", { sample: true, size: 1 });
  events.dispatchEvent(new Event("changed"));
}

export function TracesPage() {
  const { topic, query, connector, q } = useRoute().query;
  const filter = { topic, query, connector };
  const scope = Object.entries(filter)
    .flatMap(([kind, name]) => (name ? `${kind} ${name}` : []))
    .join(" and ");
  return (
    <>
      <Heading
        above={scope ? "Traces" : undefined}
        title={scope ? `Traces of ${scope}` : "Traces"}
        note="Slow, failed and sampled requests and records, the slowest first. Waiting for new records does not count."
      >
        <Form action="Sample for 3 s" submit={sample} />
      </Heading>
      <List
        name="traces"
        params={filter}
        notice={(page) => (
          <>
            <Problems {...page} />
            {!q && <Causes {...page} />}
          </>
        )}
        columns={columns}
        keyOf={({ id }) => id}
        empty={
          scope ? (
            "No recent trace passes through here. Sample while records are flowing."
          ) : (
            <>
              No request has failed or taken longer than <code>moldau.trace.slow.ms</code>.
            </>
          )
        }
      />
    </>
  );
}

/** Returns a trace's title. A Kafka request has a one-word name, to which its topic or group is added. */
function titleOf({ request, subject }: Trace): string {
  return request.includes(" ") ? request : `${request} ${subject}`;
}

export function TracePage({ id }: { id: string }) {
  const loaded = useRead("trace", { id }, { refreshes: false });
  return (
    <>
      <Heading above="Traces" title={loaded.data ? titleOf(loaded.data) : "Trace"} note={`Trace ${id}`} />
      <Await loaded={loaded}>
        {(trace) => (
          <>
            <Facts
              of={{
                Took: millis(trace.durationMs),
                "Slowest part": visible(trace.slowest),
                Began: time(trace.startMs),
              }}
            />
            {trace.error && <p class="notice bad">{trace.error}</p>}
            <Problems {...trace} />
            {trace.subject && (
              <p class="muted">
                Passes through <Subjects {...trace} />
              </p>
            )}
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
      {parts.map(({ label, place, depth, atMs, durationMs, isSlowest, isWait, error, attributes }) => (
        <details class={isWait ? "wait" : undefined}>
          <summary>
            <span style={{ paddingLeft: `${0.8 * depth}em` }}>{visible(label)}</span>
            <span class="muted minor">{place}</span>
            <span>
              <i
                class={barClassOf({ error, isSlowest })}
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

function barClassOf({ error, isSlowest }: Pick<Trace["parts"][number], "error" | "isSlowest">): string {
  if (error) return "bad";
  return isSlowest ? "warn" : "accent";
}
