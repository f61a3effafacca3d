import type { ScriptRequest, SqlCatalog } from "@moldau/console-api";
import { useContext, useRef, useState } from "preact/hooks";
import { Await, Badge } from "../../parts/basics";
import { closeDialog, Dialog, Select } from "../../parts/forms";
import { useRead, useStored, RunRights } from "../../state/hooks";
import type { ScriptState } from "../../state/script-state";
import { useScript } from "../../state/use-script";
import { visible } from "../../text/layout";
import { placeOf } from "../../text/sql";
import { clock, count, millis } from "../../text/units";
import { Editor, replaceText, Sql } from "./editor";
import { Results } from "./results";

const HISTORY_MAX = 50;
const SOURCES_SHOWN_MAX = 30;
/** Such a script is not added to the history, because the properties of a connector may be secret. */
const CREATES_CONNECTOR = /\b(?:SOURCE|SINK)\s+CONNECTOR\b/i;

interface HistoryEntry {
  script: string;
  atMs: number;
}

/**
 * The SQL page: an editor that runs the selected text or all of it, the results, and a list of sources whose names a click
 * inserts.
 */
export function Workbench() {
  const { whyCannotRun, mayQuery } = useContext(RunRights);
  const catalog = useRead("sql-catalog", {}, { refreshes: false });
  const [text, setText] = useStored("sql-text", "");
  const [offsetReset, setOffsetReset] = useStored<ScriptRequest["offsetReset"]>("sql-offset-reset", "latest");
  const [history, setHistory] = useStored<HistoryEntry[]>("sql-history", []);
  const { state, start, stop } = useScript();
  const area = useRef<HTMLTextAreaElement>(null);
  const run = () => {
    const { value, selectionStart, selectionEnd } = area.current!;
    const part =
      selectionStart < selectionEnd ? { start: selectionStart, end: selectionEnd } : { start: 0, end: value.length };
    const script = value.slice(part.start, part.end).trim();
    if (!mayQuery || script === "") return;
    if (!CREATES_CONNECTOR.test(script)) {
      setHistory(
        [{ script, atMs: Date.now() }, ...history.filter((each) => each.script !== script)].slice(0, HISTORY_MAX),
      );
    }
    void start(value, part, offsetReset);
  };
  const insert = (name: string) => {
    const { value, selectionStart: start, selectionEnd: end } = area.current!;
    replaceText(area.current!, { start, end }, /[\w`]/.test(value[start - 1] ?? "") ? ` ${name}` : name);
  };
  const load = (script: string) => replaceText(area.current!, { start: 0, end: text.length }, script);
  return (
    <div class="workbench">
      <div>
        {whyCannotRun && <p class="notice">{whyCannotRun}.</p>}
        <section class="card script">
          <Editor
            area={area}
            text={text}
            mistake={state.text === text ? state.error?.at : undefined}
            catalog={catalog.data}
            onEdit={setText}
            onRun={run}
          />
          <div class="toolbar">
            <button class="primary" disabled={!mayQuery} title="Ctrl+Enter" onClick={run}>
              Run
            </button>
            <button disabled={state.phase !== "running"} aria-keyshortcuts="Escape" onClick={stop}>
              Stop
            </button>
            <span class="muted" role="status">
              {statusOf(state)}
            </span>
            <Select
              label="Where queries with EMIT CHANGES start"
              value={offsetReset}
              options={[
                ["latest", "Stream from now"],
                ["earliest", "Stream from the beginning"],
              ]}
              onChoose={(value) => setOffsetReset(value as typeof offsetReset)}
            />
            <History entries={history} load={load} />
          </div>
        </section>
        {state.error && (
          <p class="notice bad" role="alert">
            {state.error.at && <strong>{placeOf(state.text, state.error.at.start)}: </strong>}
            {visible(state.error.text)}
          </p>
        )}
        <Results of={state} />
      </div>
      <section class="card sources" aria-label="Sources">
        <header>
          <h2>Sources</h2>
        </header>
        <Await loaded={catalog}>
          {({ sources }) => (
            <Sources
              sources={sources}
              insertSource={(name) => (text.trim() === "" ? load(`SELECT * FROM ${name} LIMIT 10;`) : insert(name))}
              insertColumn={insert}
            />
          )}
        </Await>
      </section>
    </div>
  );
}

function statusOf({ phase, tookMs }: ScriptState): string {
  const done = tookMs === undefined ? "" : `Finished in ${millis(Math.round(tookMs))}`;
  return { idle: "", running: "Running…", stopped: "Stopped", failed: "Failed", done }[phase];
}

function History({ entries, load }: { entries: HistoryEntry[]; load: (script: string) => void }) {
  const [isOpen, setOpen] = useState(false);
  const choose = (script: string) => {
    closeDialog();
    load(script);
  };
  return (
    <>
      <button disabled={entries.length === 0} onClick={() => setOpen(true)}>
        History
      </button>
      {isOpen && (
        <Dialog look="drawer" title="History" onClose={() => setOpen(false)}>
          {entries.map(({ script, atMs }) => (
            <button class="tile history" onClick={() => choose(script)}>
              <small>{clock(atMs)}</small>
              <pre>
                <Sql text={visible(script.slice(0, 600))} />
              </pre>
            </button>
          ))}
        </Dialog>
      )}
    </>
  );
}

interface SourcesProps extends Pick<SqlCatalog, "sources"> {
  insertSource: (name: string) => void;
  insertColumn: (name: string) => void;
}

function Sources({ sources, insertSource, insertColumn }: SourcesProps) {
  const [filter, setFilter] = useState("");
  const [opened, setOpened] = useState<string | null>(null);
  if (sources.length === 0) return <p class="empty">No streams, tables or topics that you may see.</p>;
  const found = sources.filter(({ name }) => name.toLowerCase().includes(filter.trim().toLowerCase()));
  return (
    <>
      <input
        type="search"
        aria-label="Filter sources"
        placeholder="Filter sources"
        value={filter}
        onInput={({ currentTarget }) => setFilter(currentTarget.value)}
      />
      <ul>
        {found.slice(0, SOURCES_SHOWN_MAX).map(({ name, kind, columns }) => (
          <li key={name}>
            <div>
              <button
                class="quiet expander"
                aria-label={`Columns of ${name}`}
                aria-expanded={opened === name}
                disabled={columns.length === 0}
                onClick={() => setOpened(opened === name ? null : name)}
              >
                ›
              </button>
              <button class="quiet mono" title={name} onClick={() => insertSource(name)}>
                {visible(name)}
              </button>
              <Badge tone={kind === "topic" ? undefined : "accent"}>{kind}</Badge>
            </div>
            {opened === name &&
              columns.map((column) => (
                <div class="column">
                  <button class="quiet mono" onClick={() => insertColumn(column.name)}>
                    {visible(column.name)}
                  </button>
                  <small title={column.type}>{column.type.replace(/<.*>/, "").toLowerCase()}</small>
                </div>
              ))}
          </li>
        ))}
      </ul>
      {found.length > SOURCES_SHOWN_MAX && (
        <p class="progress">{count(found.length - SOURCES_SHOWN_MAX)} more; use the filter</p>
      )}
    </>
  );
}
