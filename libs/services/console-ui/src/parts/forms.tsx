import type { ComponentChildren, ComponentProps } from "preact";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type ApiError, problemOf } from "../state/api";
import { AllowsWrites } from "../state/hooks";
import { visible } from "../text/layout";
import { type Parent, Problem } from "./basics";

export const READ_ONLY = "This console is read-only; moldau.console.writes=true allows changes.";

/** The browser's own modal dialog, which keeps the focus inside, closes on Escape and gives the focus back. */
export function Dialog({
  title,
  look,
  onClose,
  children,
}: Parent & { title: string; look?: "drawer" | "wide" | "large"; onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    dialog.current!.showModal();
    const first = (selector: string) => dialog.current!.querySelector<HTMLElement>(selector);
    (first("[type=radio]:checked") ?? first(":is(input, select, textarea):enabled"))?.focus();
    // Typing replaces a proposed value, instead of adding digits to it.
    (first("input:focus") as HTMLInputElement | null)?.select();
  }, []);
  return (
    <dialog
      ref={dialog}
      class={look}
      aria-label={title}
      onClose={onClose}
      onMouseDown={({ target }) => look === "drawer" && target === dialog.current && closeDialog()}
    >
      <div>
        <header>
          <h2>{visible(title)}</h2>
          <button class="quiet" aria-label="Close" onClick={closeDialog}>
            ✕
          </button>
        </header>
        {children}
      </div>
    </dialog>
  );
}

export function closeDialog(): void {
  document.querySelector("dialog")?.close();
}

/** The value of a form's field by its name; empty if there is none. */
export type Fields = (name: string) => string;

export function fieldsOf(form: HTMLFormElement): Fields {
  const data = new FormData(form);
  return (name) => String(data.get(name) ?? "");
}

interface FormProps extends Parent {
  action: string;
  isDangerous?: boolean;
  /** Shown beside the button. */
  status?: ComponentChildren;
  submit: (fields: Fields, form: FormData) => Promise<void>;
}

/** Keeps the input if the server rejects it. Ctrl+Enter submits it from any field. */
export function Form({ action, isDangerous, status, submit, children }: FormProps) {
  const [{ isBusy, error }, setState] = useState<{ isBusy?: boolean; error?: ApiError }>({});
  const footer = useRef<HTMLElement>(null);
  useLayoutEffect(() => void (error && footer.current!.scrollIntoView({ block: "nearest" })), [error]);
  const onSubmit = (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    setState({ isBusy: true });
    const form = event.currentTarget as HTMLFormElement;
    submit(fieldsOf(form), new FormData(form)).then(
      () => setState({}),
      (error: unknown) => setState({ error: problemOf(error) }),
    );
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    (event.currentTarget as HTMLFormElement).requestSubmit();
  };
  return (
    <form class="form" onSubmit={onSubmit} onKeyDown={onKeyDown} aria-busy={isBusy}>
      {children}
      <Problem error={error} />
      <footer ref={footer}>
        {status !== undefined && <span role="status">{status}</span>}
        <button class={isDangerous ? "danger" : "primary"}>{action}</button>
      </footer>
    </form>
  );
}

export function Field({
  label,
  hint,
  ...input
}: { label: string; hint?: ComponentChildren } & ComponentProps<"input">) {
  return (
    <label class="field">
      <span>{label}</span>
      <input autocomplete="off" spellcheck={false} {...input} />
      {hint && <small>{hint}</small>}
    </label>
  );
}

type Options = readonly (string | readonly [value: string, label: string])[];

export function Select({
  label,
  name,
  options,
  value,
  onChoose,
}: {
  label: string;
  name?: string;
  options: Options;
  value?: string;
  onChoose?: (value: string) => void;
}) {
  return (
    <select
      name={name}
      aria-label={label}
      value={value}
      onChange={({ currentTarget }) => onChoose?.(currentTarget.value)}
    >
      {options.map((option) =>
        typeof option === "string" ? (
          <option key={option} value={option}>
            {option}
          </option>
        ) : (
          <option key={option[0]} value={option[0]}>
            {option[1]}
          </option>
        ),
      )}
    </select>
  );
}

export function Choice({ hint, ...props }: ComponentProps<typeof Select> & { hint?: string }) {
  return (
    <label class="field">
      <span>{props.label}</span>
      <Select {...props} />
      {hint && <small>{hint}</small>}
    </label>
  );
}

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
export function useObstacle(denial?: string): string | undefined {
  return useContext(AllowsWrites) ? denial : READ_ONLY;
}

/**
 * A button that opens a form for a change. The form keeps its initial values while the page refreshes. If the change is
 * impossible, a row's button is omitted, and a page's button explains why it is disabled.
 */
export function Change(props: ChangeProps) {
  const { label, title = label, action = label, isMain, isOnPage, denial, shortcut, submit, ...form } = props;
  const obstacle = useObstacle(denial);
  const [dialog, setDialog] = useState<ComponentChildren>(null);
  if (obstacle !== undefined)
    return isMain || isOnPage ? (
      <button disabled title={obstacle}>
        {label}
      </button>
    ) : null;
  const open = () =>
    setDialog(
      <Dialog title={title} onClose={() => setDialog(null)}>
        <Form {...form} action={action} submit={(...given) => submit(...given).then(closeDialog)} />
      </Dialog>,
    );
  let look: string | undefined;
  if (isMain) look = "primary";
  else if (!isOnPage) look = "quiet";
  else if (form.isDangerous) look = "risky";
  return (
    <>
      <button class={look} aria-keyshortcuts={shortcut} onClick={open}>
        {label}
      </button>
      {dialog}
    </>
  );
}
