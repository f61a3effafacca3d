import type { ResultRow } from "@moldau/console-api";
import { useMemo, useState } from "preact/hooks";
import { Badge } from "../../parts/basics";
import { Pager } from "../../parts/table";
import type { ResultPart, ResultTable, ScriptState } from "../../state/script-state";
import { visible } from "../../text/layout";
import { count, plural } from "../../text/units";
import { Sql } from "./editor";

const PAGE_SIZE = 50;
const TITLE_LENGTH_MAX = 300;

/** The results of a script, with one card for each statement. */
export function Results({ of: { text, results, statementCount, phase } }: { of: ScriptState }) {
  const dropped = statementCount - results.length;
  return (
    <>
      {dropped > 0 && <p class="notice">The results of the first {plural(dropped, "statement")} are not shown.</p>}
      {results.map(({ at, parts }, i) => {
        const isRunning = phase === "running" && i === results.length - 1;
        if (parts.length === 0 && !isRunning) return null;
        const title = text.slice(at.start, Math.min(at.end, at.start + TITLE_LENGTH_MAX));
        return (
          <section key={at.start} class="card result" aria-label="Result">
            <header>
              <pre>
                <Sql text={visible(title)} />
              </pre>
              {isRunning && <Badge tone="accent">running</Badge>}
            </header>
            {parts.map((part) => (
              <Part of={part} isRunning={isRunning} />
            ))}
          </section>
        );
      })}
    </>
  );
}

function Part({ of, isRunning }: { of: ResultPart; isRunning: boolean }) {
  // Typing in the editor must not render the tables again.
  return useMemo(() => {
    if (of.type === "table") return <Rows table={of} isRunning={isRunning} />;
    if (of.type === "text") return <pre>{visible(of.text)}</pre>;
    return <p class={of.type === "warning" ? "late" : undefined}>{visible(of.text)}</p>;
  }, [of, isRunning]);
}

/**
 * A table of kind "stream" appends rows and shows the newest first, a "table" updates its rows by key, and a "list" is a
 * finished result.
 */
function Rows({ table, isRunning }: { table: ResultTable; isRunning: boolean }) {
  const { kind, columns } = table;
  const [page, setPage] = useState(1);
  const rows = table.rows.toSorted((a, b) => (kind === "stream" ? b.order - a.order : a.order - b.order));
  const looks = columns.map(({ type = "" }) => (/^(?:INT|BIGINT|DOUBLE|DECIMAL)/.test(type) ? "number" : undefined));
  return (
    <>
      <div class="scroll" tabIndex={0} role="group" aria-label="Rows">
        <table>
          <thead>
            <tr>
              {columns.map(({ name, type }, i) => (
                <th class={looks[i]} scope="col" title={type}>
                  {visible(name)}
                  {type && <small>{type.replace(/<.*>/, "").toLowerCase()}</small>}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((row) => (
              <tr key={row.id}>
                {row.cells.map((cell, i) => (
                  <td class={looks[i]}>
                    <Cell text={cell} row={row} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <footer>
        <p class="progress">{summaryOf(table, isRunning)}</p>
        <Pager of={{ page, size: PAGE_SIZE, total: rows.length }} go={setPage} />
      </footer>
    </>
  );
}

function Cell({ text, row }: { text: string | null; row: ResultRow }) {
  if (text === null) return <Badge>{row.isDeleted ? "deleted" : "null"}</Badge>;
  return <div>{row.isDeleted ? <del>{visible(text)}</del> : visible(text)}</div>;
}

function summaryOf({ kind, rows, count: received }: ResultTable, isRunning: boolean): string {
  if (received === 0) return isRunning ? "Waiting for rows…" : "No rows";
  if (kind === "table") return `${plural(rows.length, "row")}, ${plural(received, "update")}`;
  const total = plural(received, "row") + (kind === "stream" ? ", newest first" : "");
  if (received === rows.length) return total;
  return `${total}; the ${kind === "stream" ? "last" : "first"} ${count(rows.length)} are shown`;
}
