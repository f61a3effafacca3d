import type { Health, HealthCheck } from "@moldau/console-api";
import { Await, type Tone } from "../parts/basics";
import { useRead } from "../state/hooks";
import { visible } from "../text/layout";
import { count } from "../text/units";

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

export function HealthBanner() {
  const health = useRead("health", {});
  // An old verdict would mislead.
  return <Await loaded={health}>{(found) => health.error === undefined && <Verdict {...found} />}</Await>;
}

function Verdict({ status, sentence, others, checks }: Health) {
  return (
    <section class={`health ${tones[status]}`} role="status">
      <p>
        <strong>{verdicts[status]}</strong> {visible(sentence)}
      </p>
      {others.slice(0, LINES_MAX).map((problem) => (
        <small>{visible(problem)}</small>
      ))}
      {others.length > LINES_MAX && (
        <small>
          and {count(others.length - LINES_MAX)} more, which <code>moldau cluster health</code> lists
        </small>
      )}
      <ul class="checks" aria-label="Checks">
        {checks.map((check) => check.status !== "unused" && <Check key={check.name} {...check} />)}
      </ul>
    </section>
  );
}

function Check({ name, status, summary }: HealthCheck) {
  return (
    <li class={tones[status]} title={summary} data-check={name} data-status={status}>
      {status === "ok" ? name : `${name}: ${status}`}
    </li>
  );
}
