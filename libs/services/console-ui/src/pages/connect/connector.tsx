import type { CapturedTableRow, Connector, ConnectorAction, TaskRow } from "@moldau/console-api";
import { useEffect, useState } from "preact/hooks";
import { Await, Facts, Heading, Link, Problem, RunState, Tabs } from "../../parts/basics";
import { Dialog, Form } from "../../parts/forms";
import { type Column, Table } from "../../parts/table";
import { type ApiError, run } from "../../state/api";
import { useRead } from "../../state/hooks";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { count, perSecond, time, UNKNOWN } from "../../text/units";
import { TroubleBadge, TroubleNotice } from "../pipeline/trouble";
import { lagOf, RecordProblem, RunButton, savedWarnings, shortName } from "./parts";

const taskColumns: Column<TaskRow>[] = [
  { title: "Task", cell: ({ id }) => id },
  { title: "State", cell: ({ state }) => <RunState of={state} /> },
  { title: "Worker", look: "mono", cell: ({ worker }) => worker ?? UNKNOWN },
  { title: "Restarts", look: "number", cell: ({ restarts }) => count(restarts) },
  { title: "Records", look: "number", cell: ({ records }) => count(records) },
  { title: "Throughput", look: "number", cell: ({ recordsPerSecond }) => perSecond(recordsPerSecond) },
  { title: "Behind by", look: "number", cell: lagOf },
];

const tableColumns: Column<CapturedTableRow>[] = [
  { title: "Table", look: "long", cell: ({ name }) => visible(name) },
  { title: "State", cell: ({ state }) => <RunState of={state} /> },
  { title: "Rows read", look: "number", cell: ({ rows = null }) => count(rows) },
  { title: "Detail", look: "long half", cell: ({ detail = "" }) => visible(detail) },
];

const configColumns: Column<[key: string, value: string]>[] = [
  { title: "Key", look: "long mono", cell: ([key]) => key },
  { title: "Value", look: "long mono half", cell: ([, value]) => value },
];

const topicColumns: Column<string>[] = [
  { title: "Topic", look: "long", cell: (topic) => <Link to={["topics", topic]} /> },
];

/** After this time, the page has refreshed the state. */
const CONFIRMATION_MS = 6_000;
const confirmations = { pause: "Pause requested.", resume: "Resume requested.", restart: "Restart requested." };

/** The page of one connector, with its controls. A control shows a confirmation for a few seconds, or its error. */
export function ConnectorPage({ name, tab }: { name: string; tab: string | undefined }) {
  const loaded = useRead("connector", { name });
  const [{ note, error }, setOutcome] = useState<{ note?: string; error?: ApiError }>({});
  useEffect(() => {
    const timer = note === undefined ? undefined : setTimeout(() => setOutcome({}), CONFIRMATION_MS);
    return () => clearTimeout(timer);
  }, [note]);
  const control = (action: Exclude<ConnectorAction, "delete">) => () =>
    void run("control-connector", { name, action }).then(
      () => setOutcome({ note: confirmations[action] }),
      (error: ApiError) => setOutcome({ error }),
    );
  const [warnings = []] = useState(savedWarnings.get(name));
  useEffect(() => void savedWarnings.delete(name), []);
  const { data } = loaded;
  return (
    <>
      <Heading above="Connectors" title={name} note={data && visible(`${shortName(data.className)} · ${data.type}`)}>
        {data && (
          <div class="buttons">
            <span class="muted" role="status">
              {note}
            </span>
            <a href={href(["traces"], { connector: name })}>Traces</a>
            <RunButton onClick={control(data.canResume ? "resume" : "pause")}>
              {data.canResume ? "Resume" : "Pause"}
            </RunButton>
            <RunButton onClick={control("restart")}>Restart</RunButton>
            <RunButton onClick={() => (location.hash = href(["connectors", name, "edit"]))}>Edit</RunButton>
            <Delete name={name} />
          </div>
        )}
      </Heading>
      <Problem error={error} />
      {warnings.map((warning) => (
        <p class="notice warn">Saved with a warning: {visible(warning)}</p>
      ))}
      <Await loaded={loaded}>{(connector) => <Details connector={connector} tab={tab} />}</Await>
    </>
  );
}

function Details({ connector, tab }: { connector: Connector; tab: string | undefined }) {
  const { name, state, tasks, tables, topics, config } = connector;
  return (
    <>
      <Facts
        of={{
          State: (
            <>
              <RunState of={connector.state} />
              <TroubleBadge of={connector} />
            </>
          ),
          ...(tables && {
            "Tables in sync": `${tables.filter((table) => table.state === "IN_SYNC").length} of ${tables.length}`,
          }),
          "Behind by": lagOf(connector),
          Throughput: perSecond(connector.recordsPerSecond),
          Records: count(connector.records),
          "Dead letters": count(connector.deadLetters),
          Restarts: count(connector.restarts),
        }}
      />
      {state !== "FAILED" && <TroubleNotice of={connector.trouble} />}
      <LastError connector={connector} />
      <Tabs
        base={["connectors", name]}
        current={tab}
        of={{
          Tasks: <Card columns={taskColumns} rows={tasks} empty="The connector has no tasks." />,
          ...(tables && { Tables: <Card columns={tableColumns} rows={tables} empty="No table is captured." /> }),
          Topics: <Card columns={topicColumns} rows={topics} empty="The connector has not used a topic yet." />,
          Configuration: <Card columns={configColumns} rows={Object.entries(config).sort()} empty="" />,
        }}
      />
    </>
  );
}

function Card<Row>({ columns, rows, empty }: { columns: Column<Row>[]; rows: Row[]; empty: string }) {
  return (
    <div class="card">{rows.length === 0 ? <p class="empty">{empty}</p> : <Table columns={columns} rows={rows} />}</div>
  );
}

/** The connector's last error. A connector that has failed before it ran a task has only a stack trace. */
function LastError({ connector: { lastError, cause, trace } }: { connector: Connector }) {
  if (lastError === null && trace === null) return null;
  return (
    <section class={`card failure ${trace === null ? "warn" : "bad"}`} aria-label="Last error">
      <header>
        <h2>Last error</h2>
        {lastError && <span class="muted">{time(lastError.atMs).slice(0, 19)}</span>}
      </header>
      {lastError ? <RecordProblem error={lastError} /> : <p>{visible(cause ?? "")}</p>}
      {trace !== null && (
        <details>
          <summary>Trace</summary>
          <pre>{visible(trace)}</pre>
        </details>
      )}
    </section>
  );
}

function Delete({ name }: { name: string }) {
  const [isOpen, setOpen] = useState(false);
  const submit = async () => {
    await run("control-connector", { name, action: "delete" });
    location.hash = href(["connectors"]);
  };
  return (
    <>
      <RunButton onClick={() => setOpen(true)}>Delete</RunButton>
      {isOpen && (
        <Dialog title={`Delete ${name}`} onClose={() => setOpen(false)}>
          <Form action="Delete" isDangerous submit={submit}>
            <p>The connector stops, and its configuration is deleted. Its topics and offsets remain.</p>
          </Form>
        </Dialog>
      )}
    </>
  );
}
