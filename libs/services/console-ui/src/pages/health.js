import { jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Await } from "../parts/basics";
import { useRead } from "../state/hooks";
import { visible } from "../text/layout";
import { count } from "../text/units";
const LINES_MAX = 6;
const verdicts = {
    healthy: "Healthy.",
    degraded: "Degraded.",
    unhealthy: "Unhealthy.",
    unknown: "Unknown.",
};
const tones = {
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
    return _jsx(Await, { loaded: health, children: (found) => health.error === undefined && _jsx(Verdict, { ...found }) });
}
function Verdict({ status, sentence, others, checks }) {
    return (_jsxs("section", { class: `health ${tones[status]}`, role: "status", children: [_jsxs("p", { children: [_jsx("strong", { children: verdicts[status] }), " ", visible(sentence)] }), others.slice(0, LINES_MAX).map((problem) => (_jsx("small", { children: visible(problem) }))), others.length > LINES_MAX && (_jsxs("small", { children: ["and ", count(others.length - LINES_MAX), " more, which ", _jsx("code", { children: "moldau cluster health" }), " lists"] })), _jsx("ul", { class: "checks", "aria-label": "Checks", children: checks.map((check) => check.status !== "unused" && _jsx(Check, { ...check }, check.name)) })] }));
}
function Check({ name, status, summary }) {
    return (_jsx("li", { class: tones[status], title: summary, "data-check": name, "data-status": status, children: status === "ok" ? name : `${name}: ${status}` }));
}
//# sourceMappingURL=health.js.map