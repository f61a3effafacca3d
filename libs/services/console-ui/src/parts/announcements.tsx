import { useEffect, useState } from "preact/hooks";
import { events } from "../state/api";
import { useEvent } from "../state/hooks";
import { visible } from "../text/layout";

const SHOWN_MS = 6_000;

/** Confirms a change whose effect the page does not make obvious. */
export function announce(text: string): void {
  events.dispatchEvent(new CustomEvent("announced", { detail: text }));
}

/** The region always exists, because screen readers report only changes to an existing one. */
export function Announcements() {
  const [shown, setShown] = useState<{ text: string } | undefined>(undefined);
  useEvent(events, "announced", ({ detail: text }: CustomEvent<string>) => setShown({ text }));
  useEffect(() => {
    const timer = setTimeout(() => setShown(undefined), SHOWN_MS);
    return () => clearTimeout(timer);
  }, [shown]);
  return (
    <div class="announcements" aria-live="polite">
      {shown && <p>{visible(shown.text)}</p>}
    </div>
  );
}
