import { jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useContext } from "preact/hooks";
import { Json } from "../../parts/basics";
import { RunRights } from "../../state/hooks";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { seconds } from "../../text/units";
const NOTABLE_LAG_SECONDS = 60;
/** `io.confluent.connect.s3.S3SinkConnector` becomes `S3Sink`. */
export function shortName(className) {
    return className.replace(/^.*\./, "").replace(/(?<=.)Connector$/, "");
}
export function lagOf({ lagSeconds }) {
    return _jsx("span", { class: (lagSeconds ?? 0) >= NOTABLE_LAG_SECONDS ? "late" : undefined, children: seconds(lagSeconds) });
}
/** A button that explains why it is disabled in a console that runs no connectors. */
export function RunButton({ isMain, onClick, children }) {
    const { whyCannotRun } = useContext(RunRights);
    return (_jsx("button", { class: isMain ? "primary" : undefined, disabled: whyCannotRun !== null, title: whyCannotRun ?? undefined, onClick: onClick, children: children }));
}
/** An error, and the record that has caused it. */
export function RecordProblem({ error: { message, record } }) {
    const { topic = "", partition, offset, sourceOffset, excerpt } = record ?? {};
    return (_jsxs("div", { class: "content", children: [_jsx("p", { children: visible(message) }), record && (_jsxs("p", { class: "muted", children: ["Record:", " ", partition === undefined || offset === undefined ? (`for ${visible(topic)}${sourceOffset === undefined ? "" : `, at the source offset ${visible(sourceOffset)}`}`) : (_jsxs("a", { href: href(["topics", topic], { record: `${partition}-${offset}` }), children: [visible(topic), ", partition ", partition, ", offset ", offset] }))] })), excerpt && (/^[[{]"/.test(excerpt) ? _jsx(Json, { text: excerpt }) : _jsx("pre", { children: visible(excerpt) }))] }));
}
//# sourceMappingURL=parts.js.map