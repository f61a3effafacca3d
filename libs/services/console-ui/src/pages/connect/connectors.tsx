import type { ConnectorRow } from "@moldau/console-api";
import { useContext } from "preact/hooks";
import { Await, Heading, Link, RunState } from "../../parts/basics";
import { type Column, List } from "../../parts/table";
import { useRead, RunRights } from "../../state/hooks";
import { href, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { perSecond } from "../../text/units";
import { TroubleBadge } from "../pipeline/trouble";
import { ConnectorPage } from "./connector";
import { ConnectorForm } from "./form";
import { lagOf, RunButton, shortName } from "./parts";

/**
 * Selects the page for a route below the connectors. A new connector has no path of its own, because any word could be the
 * name of a connector.
 */
export function ConnectorsSection({ name, tab }: { name: string | undefined; tab: string | undefined }) {
  const { step, class: className } = useRoute().query;
  if (name) return tab === "edit" ? <EditPage name={name} /> : <ConnectorPage name={name} tab={tab} />;
  if (className) return <NewPage key={className} className={className} />;
  return step === "new" ? <PluginsPage /> : <ConnectorsPage />;
}

const columns: Column<ConnectorRow>[] = [
  {
    title: "Connector",
    look: "long",
    cell: ({ name, cause }) => (
      <>
        <Link to={["connectors", name]} />
        {cause && <small class="cause">{visible(cause)}</small>}
      </>
    ),
  },
  {
    title: "State",
    cell: (row) => (
      <>
        <RunState of={row.state} />
        <TroubleBadge of={row} />
      </>
    ),
  },
  { title: "Plug-in", cell: ({ className }) => shortName(className) },
  { title: "Type", cell: ({ type }) => type },
  { title: "Tasks running", look: "number", cell: (row) => `${row.runningTaskCount} of ${row.taskCount}` },
  { title: "Throughput", look: "number", cell: ({ recordsPerSecond }) => perSecond(recordsPerSecond) },
  { title: "Behind by", look: "number", cell: lagOf },
];

function ConnectorsPage() {
  return (
    <>
      <Heading title="Connectors" note="Sources copy data from other systems into topics, and sinks copy it out.">
        <RunButton isMain onClick={() => (location.hash = href(["connectors"], { step: "new" }))}>
          New connector
        </RunButton>
      </Heading>
      <List
        name="connectors"
        params={{}}
        columns={columns}
        keyOf={({ name }) => name}
        empty="No connectors that you may see."
      />
    </>
  );
}

function PluginsPage() {
  const loaded = useRead("connector-plugins", {}, { refreshes: false });
  return (
    <>
      <Heading above="Connectors" title="New connector" note="Choose a plug-in." />
      <Await loaded={loaded}>
        {(plugins) =>
          Object.entries({ source: "Sources", sink: "Sinks" }).map(([wanted, title]) => (
            <section class="plugins" aria-label={title}>
              <h2>{title}</h2>
              {plugins
                .filter(({ type }) => type === wanted)
                .map(({ className }) => (
                  <a class="tile" href={href(["connectors"], { class: className })}>
                    <strong>{visible(shortName(className))}</strong>
                    <small>{visible(className.replace(/\.?[^.]*$/, ""))}</small>
                  </a>
                ))}
            </section>
          ))
        }
      </Await>
    </>
  );
}

function NewPage({ className }: { className: string }) {
  return (
    <>
      <Heading
        above="Connectors"
        title={`New ${shortName(className)} connector`}
        note="An empty field keeps the default."
      />
      <FormFor config={{ "connector.class": className }} isNew />
    </>
  );
}

function EditPage({ name }: { name: string }) {
  const loaded = useRead("connector", { name }, { refreshes: false });
  return (
    <>
      <Heading
        above="Connectors"
        title={`Edit ${name}`}
        note="A secret that is shown as [hidden] keeps its stored value."
      />
      <Await loaded={loaded}>{({ config }) => <FormFor config={config} isNew={false} />}</Await>
    </>
  );
}

function FormFor({ config, isNew }: { config: Record<string, string>; isNew: boolean }) {
  const { whyCannotRun } = useContext(RunRights);
  const loaded = useRead("connector-keys", { className: config["connector.class"] ?? "" }, { refreshes: false });
  if (whyCannotRun !== null) return <p class="notice">{whyCannotRun}.</p>;
  return <Await loaded={loaded}>{(keys) => <ConnectorForm initial={config} definitions={keys} isNew={isNew} />}</Await>;
}
