import type { Page, Reads } from "@moldau/console-api";
import type { ComponentChildren } from "preact";
import { type Parent } from "./basics";
export interface Column<Row> {
    title: string;
    cell(row: Row): ComponentChildren;
    /** CSS classes: `number` is right-aligned, `minor` is hidden on narrow screens, and `long` may wrap anywhere. */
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
export declare function Table<Row>({ columns, rows, keyOf, sort }: TableProps<Row> & {
    rows: readonly Row[];
}): import("preact").JSX.Element;
export declare function Pager({ of: { page, size, total }, go, }: {
    of: Omit<Page<unknown>, "rows">;
    go: (page: number) => void;
}): import("preact").JSX.Element | null;
export type ListName = {
    [K in keyof Reads]: Reads[K]["response"] extends Page<unknown> ? K : never;
}[keyof Reads];
export type RowOf<Name extends ListName> = Reads[Name]["response"]["rows"][number];
export interface ListProps<Name extends ListName> extends TableProps<RowOf<Name>> {
    name: Name;
    params: Reads[Name]["request"];
    /** The text for an empty list. */
    empty: ComponentChildren;
    /** Shown above the table. */
    summary?: (rows: readonly RowOf<Name>[]) => ComponentChildren;
}
/** One page of a list that the server filters, sorts and cuts. Children are further controls. */
export declare function List<Name extends ListName>({ name, params, empty, summary, notice, children, noun, ...table }: ListProps<Name> & Parent & {
    noun?: string;
    notice?: (page: Reads[Name]["response"]) => Parent["children"];
}): import("preact").JSX.Element;
/** A checkbox that sets the page's parameter `internal`. */
export declare function InternalSwitch({ title, children }: Parent & {
    title: string;
}): import("preact").JSX.Element;
export {};
