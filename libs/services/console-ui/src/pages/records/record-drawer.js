import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useState } from "preact/hooks";
import { Await, Badge, Json } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { useRead } from "../../state/hooks";
import { href, setQuery } from "../../state/route";
import { hexDump, spacedHex, visible } from "../../text/layout";
import { bytes, count, time } from "../../text/units";
import { DeadLetterOrigin } from "./replay";
export const formatNames = {
    auto: "Decoded",
    null: "null",
    json: "JSON",
    avro: "Avro",
    protobuf: "Protobuf",
    text: "Text",
    hex: "Hex",
};
export function RecordDrawer({ topic, place, whyNoProduce, onClose }) {
    const [partition = 0, offset = 0] = place.split("-").map(Number);
    const [format, setFormat] = useState("auto");
    const loaded = useRead("record", { topic, partition, offset, format }, { refreshes: false });
    return (_jsxs(Dialog, { look: "drawer", title: `Partition ${partition}, offset ${offset}`, onClose: onClose, children: [_jsxs("header", { children: [_jsx("span", { class: "muted", children: loaded.data && time(loaded.data.timestampMs) }), loaded.data?.traceId && _jsx("a", { href: href(["traces", loaded.data.traceId]), children: "Show trace" }), _jsx("div", { class: "segments", role: "group", "aria-label": "Format", children: ["auto", "text", "hex"].map((each) => (_jsx("button", { "aria-pressed": each === format, onClick: () => setFormat(each), children: formatNames[each] }))) })] }), _jsx(Await, { loaded: loaded, children: ({ key, value, headers, headerCount, deadLetter }) => (_jsxs(_Fragment, { children: [deadLetter && _jsx(DeadLetterOrigin, { topic: topic, at: { partition, offset }, of: deadLetter }), _jsx(Content, { title: "Key", shown: key }), _jsx(Content, { title: "Value", shown: value }), _jsxs("section", { class: "content", "aria-label": "Headers", children: [_jsxs("header", { children: [_jsx("h3", { children: "Headers" }), _jsx("span", { class: "muted", children: headerCount > headers.length
                                                ? `the first ${headers.length} of ${count(headerCount)}`
                                                : headerCount || "none" })] }), _jsx("dl", { class: "pairs mono", children: headers.map(({ name, value }) => (_jsxs(_Fragment, { children: [_jsx("dt", { children: visible(name) }), _jsxs("dd", { children: [value.format === "null" ? (_jsx(Badge, { children: "null" })) : value.format === "hex" ? (spacedHex(value.text)) : (visible(value.text)), value.isCut && "…"] })] }))) })] }), _jsx("div", { class: "buttons", children: _jsx("button", { disabled: whyNoProduce !== undefined, title: whyNoProduce, onClick: () => setQuery({ record: undefined, produce: place }), children: "Edit and produce" }) })] })) })] }));
}
function Content({ title, shown }) {
    const { format, text, schemaId, problem, isCut } = shown;
    const [copied, setCopied] = useState("");
    return (_jsxs("section", { class: "content", "aria-label": title, children: [_jsxs("header", { children: [_jsx("h3", { children: title }), _jsx(Badge, { tone: "accent", children: formatNames[format] }), _jsxs("span", { class: "muted", children: [format !== "null" && bytes(shown.bytes), schemaId !== undefined && ` · schema ${schemaId}`] }), text !== "" && !isCut && isSecureContext && (_jsx("button", { class: "quiet", onClick: () => void navigator.clipboard.writeText(text).then(() => setCopied(text)), children: copied === text ? "Copied" : "Copy" }))] }), problem && _jsxs("p", { class: "notice", children: ["This begins like a record with a schema, but cannot be decoded: ", problem] }), isCut && (_jsxs("p", { class: "notice", children: ["Only the beginning is shown; ", _jsx("code", { children: "moldau consume" }), " prints all of it."] })), format === "hex" ? (_jsx("pre", { class: "hex", children: hexDump(text) })) : format === "text" ? (_jsx("pre", { children: visible(text) })) : (format !== "null" && _jsx(Json, { text: text }))] }));
}
//# sourceMappingURL=record-drawer.js.map