import type { Page, Reads } from "@moldau/console-api";
import type { ComponentChildren } from "preact";
import { useRead, useSettled } from "../state/hooks";
import { setQuery, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { count } from "../text/units";
import { Await, type Parent } from "./basics";

export interface Column<Row> {
  title: string;
  cell(row: Row): ComponentChildren;
  /** CSS classes: `number` is right-aligned, and `long` may wrap anywhere. */
  look?: string;
  /** The server's name for the order by this column. */
  sort?: string;
}

interface TableProps<Row> {
  columns: readonly Column<Row>[];
  /** Keeps the focus on its row when the order changes. */
  keyOf?: (row: Row) => string | number;
  /** The current order; absent if it cannot be changed. */
  sort?: string;
}

export function Table<Row>({ columns, rows, keyOf, sort }: TableProps<Row> & { rows: readonly Row[] }) {
  const direction = sort === "name" ? "ascending" : "descending";
  const head = ({ title, look, sort: by }: Column<Row>) => (
    <th class={look} scope="col" aria-sort={by !== undefined && by === sort ? direction : undefined}>
      {by && sort ? <button onClick={() => setQuery({ sort: by, page: undefined })}>{title}</button> : title}
    </th>
  );
  const cell = (row: Row, column: Column<Row>) => {
    const content = column.cell(row);
    return (
      <td class={column.look} data-title={column.title}>
        {typeof content === "string" ? visible(content) : content}
      </td>
    );
  };
  return (
    <div class="scroll">
      <table class="rows">
        <thead>
          <tr>{columns.map(head)}</tr>
        </thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={keyOf?.(row) ?? i} onClick={followLink}>
              {columns.map((column) => cell(row, column))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** A row acts as the link in its first cell, unless the user selects text. The dialog of an action is inside its row. */
function followLink({ target, currentTarget }: MouseEvent): void {
  if ((target as Element).closest("a, button, dialog") !== null || getSelection()?.type === "Range") return;
  (currentTarget as Element).querySelector<HTMLElement>("td:first-child a")?.click();
}

export function Pager({
  of: { page, size, total },
  go,
}: {
  of: Omit<Page<unknown>, "rows">;
  go: (page: number) => void;
}) {
  if (total <= size) return null;
  return (
    <footer class="pager">
      <span>
        {count((page - 1) * size + 1)}–{count(Math.min(total, page * size))} of {count(total)}
      </span>
      <button type="button" aria-keyshortcuts="[" disabled={page === 1} onClick={() => go(page - 1)}>
        Previous
      </button>
      <button type="button" aria-keyshortcuts="]" disabled={page * size >= total} onClick={() => go(page + 1)}>
        Next
      </button>
    </footer>
  );
}

export type ListName = { [K in keyof Reads]: Reads[K]["response"] extends Page<unknown> ? K : never }[keyof Reads];
export type RowOf<Name extends ListName> = Reads[Name]["response"]["rows"][number];

export interface ListProps<Name extends ListName> extends TableProps<RowOf<Name>> {
  name: Name;
  params: Reads[Name]["request"];
  /** The text for an empty list. */
  empty: ComponentChildren;
  /** Shown above the table. */
  summary?: (rows: readonly RowOf<Name>[]) => ComponentChildren;
}

/** One page of a list that the server filters, sorts and paginates. Children are further controls. */
export function List<Name extends ListName>({
  name,
  params,
  empty,
  summary,
  notice,
  children,
  noun = name,
  ...table
}: ListProps<Name> & Parent & { noun?: string; notice?: (page: Reads[Name]["response"]) => Parent["children"] }) {
  const { q: typed = "", page, sort = table.sort } = useRoute().query;
  const q = useSettled(typed);
  const loaded = useRead(name, { ...params, q, page, sort });
  return (
    <section class="card">
      <div class="toolbar">
        <input
          type="search"
          aria-keyshortcuts="/"
          aria-label={`Filter ${noun}`}
          placeholder={`Filter ${noun}`}
          value={typed}
          onInput={({ currentTarget }) => setQuery({ q: currentTarget.value, page: undefined })}
        />
        {children}
      </div>
      {loaded.data && notice?.(loaded.data)}
      <Await loaded={{ ...loaded, isBusy: loaded.isBusy || q !== typed }}>
        {(found) =>
          found.total === 0 ? (
            <p class="empty">{q === "" ? empty : `No ${noun} contain “${q}”.`}</p>
          ) : (
            <>
              {summary?.(found.rows)}
              <Table<RowOf<Name>> {...table} rows={found.rows} sort={sort} />
              <Pager of={found} go={(page) => setQuery({ page })} />
            </>
          )
        }
      </Await>
    </section>
  );
}

/** A checkbox that sets the page's parameter `internal`. */
export function InternalSwitch({ title, children }: Parent & { title: string }) {
  const isOn = useRoute().query.internal === "true";
  return (
    <label class="check" title={title}>
      <input
        type="checkbox"
        checked={isOn}
        onChange={() => setQuery({ internal: !isOn || undefined, page: undefined })}
      />
      {children}
    </label>
  );
}
