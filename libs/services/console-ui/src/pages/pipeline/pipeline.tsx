import type { Pipeline } from "@moldau/console-api";
import { useEffect } from "preact/hooks";
import { Await, Badge, Heading } from "../../parts/basics";
import { Graph } from "../../parts/graph";
import type { Edge } from "../../parts/graph-layout";
import { useRead, useSettled } from "../../state/hooks";
import { href, hrefWith, setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { count, plural, seconds } from "../../text/units";
import { HealthBanner } from "../health";
import { StageDrawer } from "./stage-drawer";
import { nameOf, rateOf, STATE_TONES } from "./stage-text";

type Stage = Pipeline["stages"][number];

/** The size of a box, in pixels. */
const BOX = { width: 160, height: 76 };
/** A name wraps after its first dots and underscores, rather than inside a word. */
const BREAKS_MAX = 4;

/**
 * Draws how records flow through the cluster. Each box is a "stage": a topic, or a client, query or connector that reads or
 * writes topics. The URL has the search text, the topic to focus on, and the stage whose drawer is open.
 */
export function PipelinePage() {
  const { topic, q: typed = "", stage: openedId } = useRoute().query;
  const q = useSettled(typed);
  const loaded = useRead("pipeline", { topic, q });
  const opened = loaded.data?.stages.find(({ id }) => id === openedId);
  return (
    <>
      <Heading
        title="Pipeline"
        note="Rates are in records per second. Lag is the age of the oldest unprocessed record."
      />
      <HealthBanner isBrief />
      <section class="card pipeline">
        <div class="toolbar">
          <input
            type="search"
            aria-keyshortcuts="/"
            aria-label="Find a stage"
            placeholder="Find a topic, query, connector or client"
            value={typed}
            onInput={({ currentTarget }) => setQuery({ q: currentTarget.value, topic: undefined })}
          />
          {topic && (
            <span>
              Upstream and downstream of <strong>{visible(topic)}</strong> · <a href={href(["pipeline"])}>Show all</a>
            </span>
          )}
        </div>
        <Await loaded={{ ...loaded, isBusy: loaded.isBusy || q !== typed }}>
          {(pipeline) => (
            <>
              {pipeline.total > 0 ? (
                <Picture key={topic} stages={pipeline.stages} focus={topic} />
              ) : (
                <p class="empty">{emptyText(topic || q)}</p>
              )}
              <Omissions {...pipeline} />
            </>
          )}
        </Await>
      </section>
      {opened && <StageDrawer stage={opened} />}
    </>
  );
}

function emptyText(wanted: string): string {
  return wanted === ""
    ? "No pipeline that you may see. Producers, consumers, queries and connectors appear when they use a topic."
    : `No stage that you may see matches “${visible(wanted)}”.`;
}

function Picture({ stages, focus }: { stages: readonly Stage[]; focus: string | undefined }) {
  const byId = new Map(stages.map((stage) => [stage.id, stage]));
  const edges = stages.flatMap(({ id, reads, writes }) => [
    ...reads.map((name): Edge => [`topic:${name}`, id]),
    ...writes.map((name): Edge => [id, `topic:${name}`]),
  ]);
  // A long pipeline scrolls sideways, which must hide neither the focused topic nor a new problem.
  useEffect(() => {
    const box = document.querySelector(".stage[aria-current]") ?? document.querySelector(".stage.bad");
    const frame = box?.closest(".graph");
    if (!box || !frame) return;
    const beyond = box.getBoundingClientRect().right - frame.getBoundingClientRect().right;
    if (beyond > 0) frame.scrollBy(beyond + BOX.width, 0);
  }, [stages.find(({ state }) => STATE_TONES[state] === "bad")?.id]);
  // An edge has the color of a problem in the stage that it enters, because records pile up there. Otherwise it is highlighted
  // if both of its ends have traffic.
  const lookOf = (edge: Edge) =>
    STATE_TONES[byId.get(edge[1])!.state] ?? (edge.every((id) => byId.get(id)!.rate) ? "accent" : undefined);
  return (
    <Graph label="How records flow" box={BOX} edges={edges} ids={[...byId.keys()]} lookOf={lookOf}>
      {(propsOf) =>
        stages.map((stage) => {
          const isFocused = stage.kind === "topic" && stage.name === focus;
          return (
            <div key={stage.id} class="box" {...propsOf(stage.id)}>
              <StageBox stage={stage} isFocused={isFocused} />
              {stage.kind === "topic" && stage.state === "ok" && !isFocused && <FocusLink topic={stage.name} />}
            </div>
          );
        })
      }
    </Graph>
  );
}

function FocusLink({ topic }: { topic: string }) {
  const label = `Focus on what is upstream and downstream of ${topic}`;
  return (
    <a class="focus" href={href(["pipeline"], { topic })} title={label} aria-label={label}>
      Focus
    </a>
  );
}

function StageBox({ stage, isFocused }: { stage: Stage; isFocused: boolean }) {
  const { id, kind, state, problem, rate, lagSeconds, errors, omitted, instances } = stage;
  const figures = [
    rate !== null && rateOf(stage),
    lagSeconds !== null && `lag ${lagSeconds < 1 ? "0 s" : seconds(Math.round(lagSeconds))}`,
    omitted > 0 && `+${count(omitted)} more`,
  ];
  const tone = STATE_TONES[state] ?? (kind === "topic" || state !== "ok" ? "neutral" : "accent");
  return (
    <a
      class={`stage ${tone}`}
      href={hrefWith({ stage: id })}
      aria-current={isFocused || undefined}
      title={problem ?? nameOf(stage)}
      data-stage={id}
      data-state={state}
    >
      <span class="kind">
        {instances ? plural(instances, kind) : kind}
        {state !== "ok" ? (
          <Badge tone={STATE_TONES[state]}>{state}</Badge>
        ) : (
          Boolean(errors) && <Badge tone="warn">{plural(errors!, "error")}</Badge>
        )}
      </span>
      <strong>
        {nameOf(stage)
          .split(/(?<=[._])/)
          .flatMap((word, i) => (i > 0 && i < BREAKS_MAX ? [<wbr />, word] : word))}
      </strong>
      <small>{figures.filter(Boolean).join(" · ") || visible(stage.detail)}</small>
    </a>
  );
}

function Omissions({ stages, total, unusedTopics, omitsClients }: Pipeline) {
  const notes = [
    stages.length < total &&
      `${count(stages.length)} of ${count(total)} stages are shown: those with problems, and the busiest. Search to see others.`,
    unusedTopics > 0 && `Not shown: ${plural(unusedTopics, "topic")} without producers or consumers.`,
    omitsClients && "Some clients are missing, because a gateway has too many or does not report them.",
  ].filter(Boolean);
  return notes.length === 0 ? null : <footer class="muted">{notes.join(" ")}</footer>;
}
