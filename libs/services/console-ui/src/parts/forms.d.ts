import type { ComponentChildren, ComponentProps } from "preact";
import { type Parent } from "./basics";
export declare const READ_ONLY = "This console is read-only; moldau.console.writes=true allows changes.";
/** The browser's own modal dialog, which keeps the focus inside, closes on Escape and gives the focus back. */
export declare function Dialog({ title, look, onClose, children, }: Parent & {
    title: string;
    look?: "drawer" | "wide" | "large";
    onClose: () => void;
}): import("preact").JSX.Element;
export declare function closeDialog(): void;
/** The value of a form's field by its name; empty if there is none. */
export type Fields = (name: string) => string;
export declare function fieldsOf(form: HTMLFormElement): Fields;
interface FormProps extends Parent {
    action: string;
    isDangerous?: boolean;
    /** Shown beside the button. */
    status?: ComponentChildren;
    submit: (fields: Fields, form: FormData) => Promise<void>;
}
/** Keeps the input if the server rejects it. Ctrl+Enter submits it from any field. */
export declare function Form({ action, isDangerous, status, submit, children }: FormProps): import("preact").JSX.Element;
export declare function Field({ label, hint, ...input }: {
    label: string;
    hint?: ComponentChildren;
} & ComponentProps<"input">): import("preact").JSX.Element;
type Options = readonly (string | readonly [value: string, label: string])[];
export declare function Select({ label, name, options, value, onChoose, }: {
    label: string;
    name?: string;
    options: Options;
    value?: string;
    onChoose?: (value: string) => void;
}): import("preact").JSX.Element;
export declare function Choice({ hint, ...props }: ComponentProps<typeof Select> & {
    hint?: string;
}): import("preact").JSX.Element;
interface ChangeProps extends Omit<FormProps, "action"> {
    label: string;
    action?: string;
    title?: string;
    /** The page's main button. */
    isMain?: boolean;
    /** Another button of the page, as opposed to a row's. */
    isOnPage?: boolean;
    /** Why the change is impossible, even in a console that allows changes. */
    denial?: string;
    shortcut?: string;
}
/** Why a change is impossible; undefined if it is possible. */
export declare function useObstacle(denial?: string): string | undefined;
/**
 * A button that opens a form for a change. The form keeps its initial values while the page refreshes. If the change is
 * impossible, a row's button is omitted, and a page's button explains why it is disabled.
 */
export declare function Change(props: ChangeProps): import("preact").JSX.Element | null;
export {};
