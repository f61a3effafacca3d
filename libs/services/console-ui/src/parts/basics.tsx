import { stateLabel, withPeriod } from "@moldau/console-api";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import type { ApiError } from "../state/api";
import type { Loaded } from "../state/hooks";
import { href } from "../state/route";
import { jsonTokens, visible } from "../text/layout";
import { percent } from "../text/units";

export interface Parent {
  children?: ComponentChildren;
}
export type Tone = "good" | "warn" | "bad" | "accent";

/** A page's title. `above` is the name of the list that the page belongs to, and becomes a link back to it. */
export function Heading({ title, above, note, children }: Parent & { title: string; above?: string; note?: string }) {
  useEffect(() => void (document.title = `${title} · Moldau`), [title]);
  return (
    <header class="heading">
      <div>
        {above && <a href={href([above.toLowerCase()])}>‹ {above}</a>}
        <h1>{visible(title)}</h1>
        {note && <p>{note}</p>}
      </div>
      {children}
    </header>
  );
}

export function Badge({ tone, children }: Parent & { tone?: Tone }) {
  return <span class={`badge ${tone ?? ""}`}>{children}</span>;
}

const stateTones: Partial<Record<string, Tone>> = {
  RUNNING: "good",
  IN_SYNC: "good",
  STALE: "bad",
  FAILED: "bad",
  ERROR: "bad",
};

/** The state of a query, a connector, a task or a captured table. */
export function RunState({ of }: { of: string }) {
  const isIdle = of === "PAUSED" || of === "STOPPED";
  return <Badge tone={stateTones[of] ?? (isIdle ? undefined : "warn")}>{stateLabel(of)}</Badge>;
}

export function Link({ to }: { to: [section: string, name: string | number] }) {
  return <a href={href(to)}>{visible(String(to[1]))}</a>;
}

export function Meter({ share, title }: { share: number | null | undefined; title?: string }) {
  return (
    <span class="meter" title={title}>
      {typeof share === "number" && <progress value={share} class={share > 0.85 ? "warn" : "accent"} aria-hidden />}
      {percent(share)}
    </span>
  );
}

/** A row of labelled figures. */
export function Facts({ of }: { of: Record<string, ComponentChildren> }) {
  return (
    <dl class="facts">
      {Object.entries(of).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/**
 * Tabs whose choice is the last part of the URL after `base`. `of` maps their names to their contents. The first tab has `base`
 * alone.
 */
export function Tabs({
  base,
  current,
  of,
}: {
  base: string[];
  current: string | undefined;
  of: Record<string, ComponentChildren>;
}) {
  const names = Object.keys(of);
  const chosen = names.find((name) => name.toLowerCase() === current) ?? names[0]!;
  return (
    <>
      <nav class="tabs" aria-label="Views">
        {names.map((name, i) => (
          <a
            key={name}
            href={href(i === 0 ? base : [...base, name.toLowerCase()])}
            aria-current={name === chosen && "page"}
          >
            {name}
          </a>
        ))}
      </nav>
      <div key={chosen}>{of[chosen]}</div>
    </>
  );
}

/** Shows the error of a request. A missing or unauthorized resource is not shown as a failure. */
export function Problem({ error }: { error: ApiError | undefined }) {
  if (error === undefined) return null;
  const isCalm = error.status === 403 || error.status === 404;
  return (
    <p class={`notice ${isCalm ? "" : "bad"}`} role="alert">
      {withPeriod(error.message)}
    </p>
  );
}

/** Renders loaded data with `children`, and shows its error or a loading notice. */
export function Await<T>({
  loaded: { data, error, isBusy },
  children,
}: {
  loaded: Loaded<T>;
  children: (data: T) => ComponentChildren;
}) {
  return (
    <div class="await" aria-busy={isBusy}>
      <Problem error={error} />
      {data !== undefined ? children(data) : error === undefined && <p class="empty">Loading…</p>}
    </div>
  );
}

/** Further tokens are not coloured, because each coloured token costs a DOM element. */
const COLOURED_MAX = 3_000;

export function Json({ text }: { text: string }) {
  const tokens = jsonTokens(visible(text));
  return (
    <pre>
      {tokens.slice(0, COLOURED_MAX).map(([word, kind]) => (kind ? <span class={kind}>{word}</span> : word))}
      {tokens
        .slice(COLOURED_MAX)
        .map(([word]) => word)
        .join("")}
    </pre>
  );
}
