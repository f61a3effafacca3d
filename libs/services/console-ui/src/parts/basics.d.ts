import type { ComponentChildren } from "preact";
import type { ApiError } from "../state/api";
import type { Loaded } from "../state/hooks";
export interface Parent {
    children?: ComponentChildren;
}
export type Tone = "good" | "warn" | "bad" | "accent";
/** A page's title. `above`: the list that it belongs to. */
export declare function Heading({ title, above, note, children }: Parent & {
    title: string;
    above?: string;
    note?: string;
}): import("preact").JSX.Element;
export declare function Badge({ tone, children }: Parent & {
    tone?: Tone;
}): import("preact").JSX.Element;
/** The state of a query, a connector or a task. */
export declare function RunState({ of }: {
    of: string;
}): import("preact").JSX.Element;
export declare function Link({ to }: {
    to: [section: string, name: string | number];
}): import("preact").JSX.Element;
export declare function Meter({ share, title }: {
    share: number | null | undefined;
    title?: string;
}): import("preact").JSX.Element;
export declare function Facts({ of }: {
    of: Record<string, ComponentChildren>;
}): import("preact").JSX.Element;
/** The first tab is the page's own address. */
export declare function Tabs({ base, current, of, }: {
    base: string[];
    current: string | undefined;
    of: Record<string, ComponentChildren>;
}): import("preact").JSX.Element;
/** A missing or unauthorized resource is not shown as a failure. */
export declare function Problem({ error }: {
    error: ApiError | undefined;
}): import("preact").JSX.Element | null;
export declare function Await<T>({ loaded: { data, error, isBusy }, children, }: {
    loaded: Loaded<T>;
    children: (data: T) => ComponentChildren;
}): import("preact").JSX.Element;
export declare function Json({ text }: {
    text: string;
}): import("preact").JSX.Element;
