import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { diffLines } from "diff";
import { useMemo } from "preact/hooks";
import { Await, Badge } from "../../parts/basics";
import { Select } from "../../parts/forms";
import { useRead } from "../../state/hooks";
import { setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { plural } from "../../text/units";
import { indented } from "./languages";
const DIFF_MS_MAX = 1_000;
/** Unchanged lines that are shown before and after a change. */
const CONTEXT_LINES = 6;
export function CompareVersions({ subject, versions }) {
    const { query } = useRoute();
    const after = Number(query.after) || versions.at(-1);
    const before = Number(query.before) || (versions.findLast((each) => each < after) ?? after);
    const loaded = useRead("schema-comparison", { subject, before, after }, { refreshes: false });
    const options = versions.toReversed().map((each) => [String(each), `Version ${each}`]);
    return (_jsxs("section", { class: "card", children: [_jsxs("div", { class: "toolbar", children: [_jsx(Select, { label: "Old version", options: options, value: String(before), onChoose: (before) => setQuery({ before, after }) }), _jsx("span", { class: "muted", children: "to" }), _jsx(Select, { label: "New version", options: options, value: String(after), onChoose: (after) => setQuery({ before, after }) })] }), _jsx(Await, { loaded: loaded, children: (comparison) => (_jsxs(_Fragment, { children: [_jsxs("div", { class: "verdicts", children: [_jsx(Verdict, { name: "backward", meaning: "read the old version's records", reader: "new", problems: comparison.backward }), _jsx(Verdict, { name: "forward", meaning: "read the new version's records", reader: "old", problems: comparison.forward })] }), _jsx(Diff, { of: comparison })] })) })] }));
}
function Verdict({ name, reader, meaning, problems, }) {
    const holds = problems.length === 0;
    return (_jsxs("div", { children: [_jsxs(Badge, { tone: holds ? "good" : "bad", children: [!holds && "not ", name, " compatible"] }), " ", "The ", reader, " version ", holds ? "can" : "cannot", " ", meaning, ".", _jsx(Reasons, { of: problems })] }));
}
export function Reasons({ of }) {
    return of.length === 0 ? null : (_jsx("ul", { class: "reasons", children: of.map((reason) => (_jsx("li", { children: visible(reason) }))) }));
}
export function Diff({ of }) {
    const changes = useMemo(() => {
        const [before, after] = [textOf(of.before), textOf(of.after)];
        return (diffLines(before, after, { timeout: DIFF_MS_MAX }) ?? [
            { value: before, removed: true, added: false },
            { value: after, removed: false, added: true },
        ]);
    }, [of]);
    if (!changes.some(({ added, removed }) => added || removed))
        return _jsx("p", { class: "empty", children: "The schemas are the same." });
    return (_jsx("pre", { class: "diff", "aria-label": "Changes", tabIndex: 0, children: changes.map(({ value, added, removed }, i) => {
            const lines = visible(value).replace(/\n$/, "").split("\n");
            if (added)
                return _jsx("ins", { children: marked("+", lines) });
            if (removed)
                return _jsx("del", { children: marked("-", lines) });
            const [head, tail] = [i === 0 ? 0 : CONTEXT_LINES, i === changes.length - 1 ? 0 : CONTEXT_LINES];
            const hidden = lines.length - head - tail;
            if (hidden <= CONTEXT_LINES)
                return _jsx("span", { children: marked(" ", lines) });
            return (_jsxs(_Fragment, { children: [_jsx("span", { children: marked(" ", lines.slice(0, head)) }), _jsxs("details", { children: [_jsx("summary", { children: plural(hidden, "unchanged line") }), marked(" ", lines.slice(head, head + hidden))] }), _jsx("span", { children: marked(" ", lines.slice(head + hidden)) })] }));
        }) }));
}
function marked(sign, lines) {
    return lines.map((line) => `${sign} ${line}`).join("\n");
}
/** Two versions can differ in their references alone. */
function textOf(schema) {
    const references = schema.references.map(({ name, subject, version }) => `// ${name}: ${subject}, version ${version}`);
    return `${[...references, indented(schema).trimEnd()].join("\n")}\n`;
}
//# sourceMappingURL=comparison.js.map