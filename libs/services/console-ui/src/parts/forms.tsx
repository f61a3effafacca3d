import type { ComponentChildren, ComponentProps } from "preact";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ApiError } from "../state/api";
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
}: Parent & { title: string; look?: "drawer" | "wide"; onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    dialog.current!.showModal();
    dialog.current!.querySelector<HTMLElement>("input, select")?.focus();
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
  submit: (fields: Fields) => Promise<void>;
}

/** Keeps the input if the server rejects it. */
export function Form({ action, isDangerous, submit, children }: FormProps) {
  const [{ isBusy, error }, setState] = useState<{ isBusy?: boolean; error?: ApiError }>({});
  const onSubmit = (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    setState({ isBusy: true });
    submit(fieldsOf(event.currentTarget as HTMLFormElement)).then(
      () => setState({}),
      (error: ApiError) => setState({ error }),
    );
  };
  return (
    <form class="form" onSubmit={onSubmit} aria-busy={isBusy}>
      {children}
      <Problem error={error} />
      <button class={isDangerous ? "danger" : "primary"}>{action}</button>
    </form>
  );
}

export function Field({ label, hint, ...input }: { label: string; hint?: string } & ComponentProps<"input">) {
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

export function Choice(props: ComponentProps<typeof Select>) {
  return (
    <label class="field">
      <span>{props.label}</span>
      <Select {...props} />
    </label>
  );
}

/**
 * A button that opens a form for a change. The form keeps its initial values while the page refreshes. In a read-only
 * console, a row's button is omitted, and a page's button explains why it is disabled.
 */
export function Change({
  label,
  title = label,
  isMain,
  submit,
  action = label,
  ...form
}: Omit<FormProps, "action"> & { label: string; action?: string; title?: string; isMain?: boolean }) {
  const allowsWrites = useContext(AllowsWrites);
  const [dialog, setDialog] = useState<ComponentChildren>(null);
  if (!allowsWrites)
    return isMain ? (
      <button disabled title={READ_ONLY}>
        {label}
      </button>
    ) : null;
  const open = () =>
    setDialog(
      <Dialog title={title} onClose={() => setDialog(null)}>
        <Form {...form} action={action} submit={(fields) => submit(fields).then(closeDialog)} />
      </Dialog>,
    );
  return (
    <>
      <button class={isMain ? "primary" : "quiet"} onClick={open}>
        {label}
      </button>
      {dialog}
    </>
  );
}
