import type { ClientFilter, ClientRow, ClientTotals } from "@moldau/console-api";
import { Badge, Facts, Heading } from "../parts/basics";
import { type Column, List } from "../parts/table";
import { href, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { byteRate, count, perSecond, UNKNOWN } from "../text/units";

function Names({ section, names, more = 0 }: { section: string; names: readonly (string | number)[]; more?: number }) {
  return (
    <>
      {names.map((name, i) => (
        <span key={name}>
          {i > 0 && ", "}
          <a href={href([section, name])}>{visible(String(name))}</a>
        </span>
      ))}
      {more > 0 && <span class="muted"> and {count(more)} more</span>}
    </>
  );
}

const columns: Column<ClientRow>[] = [
  {
    title: "Client",
    look: "long",
    sort: "name",
    cell: ({ clientId, software, softwareVersion, lastError }) => (
      <>
        {clientId ? (
          visible(clientId)
        ) : (
          <span class="muted">{clientId === null ? "disconnected clients" : "no id"}</span>
        )}
        {software !== null && <small>{visible(`${software} ${softwareVersion}`)}</small>}
        {lastError !== null && (
          <div>
            <Badge tone="warn">{lastError}</Badge>
          </div>
        )}
      </>
    ),
  },
  {
    title: "Principal",
    look: "long names",
    cell: ({ principal, address }) => (
      <>
        {visible(principal)}
        <small>{address}</small>
      </>
    ),
  },
  {
    title: "Topics and groups",
    look: "long names",
    cell: ({ topics, groups }) => (
      <>
        {topics.names.length + groups.names.length === 0 ? UNKNOWN : <Names section="topics" {...topics} />}
        {groups.names.length > 0 && (
          <small>
            in <Names section="groups" {...groups} />
          </small>
        )}
      </>
    ),
  },
  {
    title: "Connections",
    look: "number",
    sort: "connections",
    cell: ({ connections, gateways }) => (
      <>
        {count(connections)}
        {gateways.length > 0 && (
          <small>
            at <Names section="nodes" names={gateways.slice(0, 3)} more={gateways.length - 3} />
          </small>
        )}
      </>
    ),
  },
  { title: "In", look: "number", sort: "bytesIn", cell: ({ bytesIn }) => byteRate(bytesIn) },
  { title: "Out", look: "number", sort: "bytesOut", cell: ({ bytesOut }) => byteRate(bytesOut) },
  { title: "Requests", look: "number", sort: "requests", cell: ({ requests }) => perSecond(requests) },
  { title: "Errors", look: "number", sort: "errors", cell: ({ errors }) => perSecond(errors || null) },
  {
    title: "Throttled",
    look: "number",
    sort: "throttleMs",
    cell: ({ throttleMs }) => (throttleMs === 0 ? UNKNOWN : `${count(Math.ceil(throttleMs))} ms/s`),
  },
];

function Summary({ filter, totals, gaps }: ClientTotals & { filter: ClientFilter }) {
  const owners = Object.entries(filter).flatMap(([kind, name]) => (name === undefined ? [] : `${kind} ${name}`));
  return (
    <>
      {owners.length > 0 && (
        <p class="notice">
          These are the clients of {visible(owners.join(" and "))}. <a href={href(["clients"])}>Show all clients</a>
        </p>
      )}
      {gaps.map((gap) => (
        <p key={gap} class="notice">
          {gap}
        </p>
      ))}
      <Facts
        of={{
          Connections: count(totals.connections),
          In: byteRate(totals.bytesIn),
          Out: byteRate(totals.bytesOut),
          Requests: perSecond(totals.requests),
          Errors: perSecond(totals.errors),
        }}
      />
    </>
  );
}

export function ClientsPage() {
  const { gateway, topic, group } = useRoute().query;
  const filter = { gateway, topic, group };
  return (
    <>
      <Heading
        title="Clients"
        note="A client is a principal, a client id and an address. Rates are of the last five to ten seconds."
      />
      <List
        name="clients"
        params={filter}
        sort="bytes"
        columns={columns}
        keyOf={({ principal, address, clientId }) => JSON.stringify([principal, address, clientId])}
        notice={(page) => <Summary {...page} filter={filter} />}
        empty="No clients."
      />
    </>
  );
}
