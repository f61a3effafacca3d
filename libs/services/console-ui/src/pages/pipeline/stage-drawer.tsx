import { type PipelineStage, withPeriod } from "@moldau/console-api";
import { Badge, Facts } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { href, setQuery } from "../../state/route";
import { visible } from "../../text/layout";
import { count, seconds } from "../../text/units";
import { nameOf, pageOf, rateOf, STATE_TONES, titleOf } from "./stage-text";

/** The details of one box of the pipeline graph: a topic, or a client, query or connector. */
export function StageDrawer({ stage }: { stage: PipelineStage }) {
  const { kind, name, state, detail, problem } = stage;
  const page = pageOf(stage);
  const around = (topic: string) => href(["pipeline"], { topic });
  return (
    <Dialog look="drawer" title={nameOf(stage)} onClose={() => setQuery({ stage: undefined })}>
      <p class="muted">{visible(detail ? `${kind} · ${detail}` : kind)}</p>
      <Facts
        of={{
          State: <Badge tone={state === "ok" ? "good" : STATE_TONES[state]}>{state}</Badge>,
          Rate: rateOf(stage),
          ...(kind !== "topic" && { Lag: seconds(stage.lagSeconds), Errors: count(stage.errors) }),
        }}
      />
      {problem && <p class={`notice ${STATE_TONES[state] ?? ""}`}>{withPeriod(visible(problem))}</p>}
      {kind === "topic" && <a href={around(name)}>Focus on what is upstream and downstream ›</a>}
      {page && <a href={page}>Open {titleOf(stage)} ›</a>}
      <Names title="Reads" names={stage.reads} hrefOf={around} />
      <Names title="Writes" names={stage.writes} hrefOf={around} />
      <Names title="Internal topics" names={stage.internalTopics} hrefOf={(topic) => href(["topics", topic])} />
      <Names title="Internal groups" names={stage.internalGroups} hrefOf={(group) => href(["groups", group])} />
    </Dialog>
  );
}

function Names({ title, names, hrefOf }: { title: string; names: string[]; hrefOf: (name: string) => string }) {
  if (names.length === 0) return null;
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      {names.map((name) => (
        <p key={name}>
          <a href={hrefOf(name)}>{visible(name)}</a>
        </p>
      ))}
    </section>
  );
}
