import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useEffect } from "preact/hooks";
import { Await, Badge, Heading } from "../../parts/basics";
import { Graph } from "../../parts/graph";
import { useRead, useSettled } from "../../state/hooks";
import { href, hrefWith, setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { count, plural, seconds } from "../../text/units";
import { HealthBanner } from "../health";
import { StageDrawer } from "./stage-drawer";
import { nameOf, rateOf, STATE_TONES } from "./stage-text";
/** In pixels. */
const BOX = { width: 152, height: 84 };
export function PipelinePage() {
    const { topic, q: typed = "", stage: openedId } = useRoute().query;
    const q = useSettled(typed);
    const loaded = useRead("pipeline", { topic, q });
    const opened = loaded.data?.stages.find(({ id }) => id === openedId);
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Pipeline", note: "Rates are in records per second. Lag is the age of the oldest unprocessed record." }), _jsx(HealthBanner, {}), _jsxs("section", { class: "card pipeline", children: [_jsxs("div", { class: "toolbar", children: [_jsx("input", { type: "search", "aria-keyshortcuts": "/", "aria-label": "Find a stage", placeholder: "Find a topic, query, connector or client", value: typed, onInput: ({ currentTarget }) => setQuery({ q: currentTarget.value, topic: undefined }) }), topic && (_jsxs("span", { children: ["Before and after ", _jsx("strong", { children: visible(topic) }), " \u00B7 ", _jsx("a", { href: href(["pipeline"]), children: "Show all" })] }))] }), _jsx(Await, { loaded: { ...loaded, isBusy: loaded.isBusy || q !== typed }, children: (pipeline) => (_jsxs(_Fragment, { children: [pipeline.total > 0 ? _jsx(Picture, { stages: pipeline.stages }) : _jsx("p", { class: "empty", children: emptyText(topic || q) }), _jsx(Omissions, { ...pipeline })] })) })] }), opened && _jsx(StageDrawer, { stage: opened })] }));
}
function emptyText(wanted) {
    return wanted === ""
        ? "No pipeline yet. Producers, consumers, queries and connectors appear when they use a topic."
        : `No stage that you may see matches “${visible(wanted)}”.`;
}
function Picture({ stages }) {
    const byId = new Map(stages.map((stage) => [stage.id, stage]));
    const edges = stages.flatMap(({ id, reads, writes }) => [
        ...reads.map((name) => [`topic:${name}`, id]),
        ...writes.map((name) => [id, `topic:${name}`]),
    ]);
    // A long pipeline scrolls sideways, which must not hide a new problem.
    useEffect(() => {
        const box = document.querySelector(".stage.bad");
        const frame = box?.closest(".graph");
        if (!box || !frame)
            return;
        const beyond = box.getBoundingClientRect().right - frame.getBoundingClientRect().right;
        if (beyond > 0)
            frame.scrollBy(beyond + BOX.width, 0);
    }, [stages.find(({ state }) => STATE_TONES[state] === "bad")?.id]);
    // Records pile up on the way into a stage that has a problem.
    const lookOf = (edge) => STATE_TONES[byId.get(edge[1]).state] ?? (edge.every((id) => byId.get(id).rate) ? "accent" : undefined);
    return (_jsx(Graph, { label: "How records flow", box: BOX, edges: edges, ids: [...byId.keys()], lookOf: lookOf, children: (styleOf) => stages.map((stage) => _jsx(StageBox, { stage: stage, style: styleOf(stage.id) }, stage.id)) }));
}
function StageBox({ stage, style }) {
    const { id, kind, state, problem, rate, lagSeconds, errors, omitted } = stage;
    const figures = [
        rate !== null && rateOf(stage),
        lagSeconds !== null && `lag ${lagSeconds < 1 ? "0 s" : seconds(Math.round(lagSeconds))}`,
        omitted > 0 && `+${count(omitted)} more`,
    ];
    const tone = STATE_TONES[state] ?? (kind === "topic" || state !== "ok" ? "neutral" : "accent");
    return (_jsxs("a", { class: `stage ${tone}`, href: hrefWith({ stage: id }), style: style, title: problem ?? nameOf(stage), "data-stage": id, "data-state": state, children: [_jsxs("span", { class: "kind", children: [kind, state !== "ok" ? (_jsx(Badge, { tone: STATE_TONES[state], children: state })) : (Boolean(errors) && _jsx(Badge, { tone: "warn", children: plural(errors, "error") }))] }), _jsx("strong", { children: nameOf(stage) }), _jsx("small", { children: figures.filter(Boolean).join(" · ") || visible(stage.detail) })] }));
}
function Omissions({ stages, total, unusedTopics, omitsClients }) {
    const notes = [
        stages.length < total &&
            `${count(stages.length)} of ${count(total)} stages are shown: those with problems, and the busiest. Search to see others.`,
        unusedTopics > 0 && `Not shown: ${plural(unusedTopics, "topic")} without producers or consumers.`,
        omitsClients && "Some clients are missing, because a gateway has too many or does not report them.",
    ].filter(Boolean);
    return notes.length === 0 ? null : _jsx("footer", { class: "muted", children: notes.join(" ") });
}
//# sourceMappingURL=pipeline.js.map