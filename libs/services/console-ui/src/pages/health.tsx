import type { Health, HealthCheck } from "@moldau/console-api";
import { Await, type Tone } from "../parts/basics";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { visible } from "../text/layout";
import { count, plural } from "../text/units";

const LINES_MAX = 6;

const verdicts: Record<Health["status"], string> = {
  healthy: "Healthy.",
  degraded: "Degraded.",
  unhealthy: "Unhealthy.",
  unknown: "Unknown.",
};

const tones: Record<Health["status"] | HealthCheck["status"], Tone | "neutral"> = {
  healthy: "good",
  ok: "good",
  warning: "warn",
  degraded: "warn",
  unhealthy: "bad",
  unknown: "neutral",
  unused: "neutral",
};

/**
 * The cluster's health verdict with its problems and checks. With `isBrief`, it omits the passed checks, and folds further
 * problems.
 */
export function HealthBanner({ isBrief = false }: { isBrief?: boolean }) {
  const health = useRead("health", {});
  // If a refresh fails, the previous verdict is hidden, because it may no longer be true.
  return (
    <Await loaded={health}>{(found) => health.error === undefined && <Verdict {...found} isBrief={isBrief} />}</Await>
  );
}

function Verdict({ status, sentence, others, checks, isBrief }: Health & { isBrief: boolean }) {
  const shown = checks.filter((check) => check.status !== "unused" && !(isBrief && check.status === "ok"));
  return (
    <section class={`health ${tones[status]}`} role="status">
      <p>
        <strong>{verdicts[status]}</strong> {visible(sentence)}
      </p>
      {isBrief && others.length > 0 ? (
        <details>
          <summary>{plural(others.length, "more problem")}</summary>
          <Problems lines={others} />
        </details>
      ) : (
        <Problems lines={others} />
      )}
      {shown.length > 0 && (
        <ul class="checks" aria-label="Checks">
          {shown.map((check) => (
            <Check key={check.name} {...check} />
          ))}
        </ul>
      )}
      {(!isBrief || status !== "healthy") && (
        <a class="slow-requests" href={href(["traces"])}>
          Slow and failed requests
        </a>
      )}
    </section>
  );
}

function Problems({ lines }: { lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <ul class="problems">
      {lines.slice(0, LINES_MAX).map((line) => (
        <li>{visible(line)}</li>
      ))}
      {lines.length > LINES_MAX && (
        <li>
          <code>moldau cluster health</code> lists {count(lines.length - LINES_MAX)} more
        </li>
      )}
    </ul>
  );
}

function Check({ name, status, summary }: HealthCheck) {
  return (
    <li class={tones[status]} title={summary} data-check={name} data-status={status}>
      {status === "ok" ? name : `${name}: ${status}`}
    </li>
  );
}
