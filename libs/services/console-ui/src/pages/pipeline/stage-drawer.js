import { jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Badge, Facts } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { href, setQuery } from "../../state/route";
import { visible } from "../../text/layout";
import { count, seconds } from "../../text/units";
import { nameOf, pageOf, rateOf, STATE_TONES, titleOf } from "./stage-text";
export function StageDrawer({ stage }) {
    const { kind, name, state, detail, problem } = stage;
    const page = pageOf(stage);
    const around = (topic) => href(["pipeline"], { topic });
    return (_jsxs(Dialog, { look: "drawer", title: nameOf(stage), onClose: () => setQuery({ stage: undefined }), children: [_jsx("p", { class: "muted", children: visible(detail ? `${kind} · ${detail}` : kind) }), _jsx(Facts, { of: {
                    State: _jsx(Badge, { tone: state === "ok" ? "good" : STATE_TONES[state], children: state }),
                    Rate: rateOf(stage),
                    ...(kind !== "topic" && { Lag: seconds(stage.lagSeconds), Errors: count(stage.errors) }),
                } }), problem && _jsxs("p", { class: `notice ${STATE_TONES[state] ?? ""}`, children: [visible(problem), "."] }), kind === "topic" && _jsx("a", { href: around(name), children: "Show only what lies before and after this topic \u203A" }), page && _jsxs("a", { href: page, children: ["Open ", titleOf(stage), " \u203A"] }), _jsx(Names, { title: "Reads", names: stage.reads, hrefOf: around }), _jsx(Names, { title: "Writes", names: stage.writes, hrefOf: around }), _jsx(Names, { title: "Internal topics", names: stage.internalTopics, hrefOf: (topic) => href(["topics", topic]) }), _jsx(Names, { title: "Internal groups", names: stage.internalGroups, hrefOf: (group) => href(["groups", group]) })] }));
}
function Names({ title, names, hrefOf }) {
    if (names.length === 0)
        return null;
    return (_jsxs("section", { "aria-label": title, children: [_jsx("h3", { children: title }), names.map((name) => (_jsx("p", { children: _jsx("a", { href: hrefOf(name), children: visible(name) }) }, name)))] }));
}
//# sourceMappingURL=stage-drawer.js.map