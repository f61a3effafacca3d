import { useRef, useState } from "preact/hooks";
import { Dialog } from "../parts/forms";
import { useEvent } from "../state/hooks";
import { href } from "../state/route";
import { sections } from "./sections";

const keys = [
  ["/", "Filter, search or edit SQL"],
  ["f", "Filter records on fields"],
  ["l .", "Follow a topic live, and pause"],
  ["p", "Produce a record"],
  ["n", "New topic, schema or version"],
  ["j k", "Next and previous row"],
  ["Enter", "Open the row"],
  ["[ ]", "Previous and next page"],
  ["Esc", "Close, or stop a search or a query"],
  ["Ctrl Enter", "Submit a form, or run the SQL script"],
  ...sections.map(({ key, title }) => [`g ${key}`, title] as const),
] as const;

/** The shortcuts, and the button that lists them. A control gets a key by naming it in `aria-keyshortcuts`. */
export function Keyboard() {
  const [isOpen, setOpen] = useState(false);
  const isAfterG = useRef(false);
  // Returns whether the key was a shortcut. "g" followed by the key of a section opens that section.
  const handleKey = (key: string): boolean => {
    const section = isAfterG.current ? sections.find((each) => each.key === key) : undefined;
    const control = document.querySelector<HTMLElement>(`[aria-keyshortcuts="${CSS.escape(key)}"]`);
    isAfterG.current = key === "g" && section === undefined;
    if (section !== undefined) location.hash = href([section.path]);
    else if (key === "j" || key === "k") moveFocus(key === "j" ? 1 : -1);
    else if (control?.matches("input, textarea")) control.focus();
    else if (control !== null) control.click();
    else return false;
    return true;
  };
  useEvent(document, "keydown", (event: KeyboardEvent) => {
    // Many layouts need Alt or AltGr for brackets.
    const isBrowserShortcut = event.metaKey || (event.ctrlKey && !event.altKey);
    if (isBrowserShortcut || document.querySelector("dialog[open]") !== null) return;
    const field = (event.target as Element).closest<HTMLElement>("input, select, textarea");
    if (field !== null && event.key !== "Escape") return;
    field?.blur();
    if (handleKey(event.key) || field !== null) event.preventDefault();
  });
  return (
    <>
      <button class="quiet minor" aria-keyshortcuts="?" onClick={() => setOpen(true)}>
        Keys
      </button>
      {isOpen && (
        <Dialog title="Keyboard" onClose={() => setOpen(false)}>
          <dl class="pairs">
            {keys.map(([typed, meaning]) => (
              <>
                <dt>
                  {typed.split(" ").map((key) => (
                    <kbd>{key}</kbd>
                  ))}
                </dt>
                <dd>{meaning}</dd>
              </>
            ))}
          </dl>
        </Dialog>
      )}
    </>
  );
}

function moveFocus(by: number): void {
  const rows = [...document.querySelectorAll("main tbody tr:has(a, button)")];
  const at = rows.findIndex((row) => row.contains(document.activeElement));
  rows[Math.max(0, at + by)]?.querySelector<HTMLElement>("a, button")?.focus();
}
