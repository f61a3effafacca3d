import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useContext, useRef, useState } from "preact/hooks";
import { Badge } from "../parts/basics";
import { Choice, closeDialog, Dialog, Field, Form, READ_ONLY } from "../parts/forms";
import { Pager, Table } from "../parts/table";
import { read, write } from "../state/api";
import { AllowsWrites } from "../state/hooks";
import { count, plural } from "../text/units";
const targets = [
    ["earliest", "the first record"],
    ["latest", "the end"],
    ["time", "a time"],
    ["offset", "an offset"],
    ["shift", "some records back or ahead"],
];
const PAGE_SIZE = 8;
const changeOf = ({ before, after }) => after - (before ?? after);
const columns = [
    {
        title: "Partition",
        look: "long",
        cell: ({ topic, partition, clamped }) => (_jsxs(_Fragment, { children: [topic, "-", partition, " ", clamped && _jsx(Badge, { tone: "warn", children: "limited to the log" })] })),
    },
    { title: "Now", look: "number", cell: ({ before }) => count(before) },
    { title: "After", look: "number", cell: ({ after }) => count(after) },
    { title: "Change", look: "number", cell: (row) => (changeOf(row) > 0 ? "+" : "") + count(changeOf(row)) },
];
/** The preview changes nothing, so a read-only console has it too. */
export function ResetOffsets({ group }) {
    const [isOpen, setOpen] = useState(false);
    return (_jsxs(_Fragment, { children: [_jsx("button", { onClick: () => setOpen(true), children: "Reset offsets" }), isOpen && (_jsx(Dialog, { look: "wide", title: `Reset offsets of ${group.id}`, onClose: () => setOpen(false), children: _jsx(Target, { group: group }) }))] }));
}
function Target({ group }) {
    const [to, setTo] = useState("earliest");
    const [rows, setRows] = useState(undefined);
    // A preview is shown only beside the values that it was made for.
    const edits = useRef(0);
    const discard = () => {
        setRows(undefined);
        return ++edits.current;
    };
    const preview = async (field) => {
        const edit = discard();
        const value = to === "time" ? new Date(field("value")).getTime() : Number(field("value"));
        const partition = field("partition") === "" ? undefined : Number(field("partition"));
        const planned = await read("reset-preview", { group: group.id, topic: field("topic"), partition, to, value });
        if (edit === edits.current)
            setRows(planned);
    };
    return (_jsxs(_Fragment, { children: [_jsx(Form, { action: "Preview", submit: preview, children: _jsxs("div", { class: "fields", onInput: discard, children: [_jsx(Choice, { label: "Topic", name: "topic", options: [["", "all with committed offsets"], ...group.topics] }), _jsx(Field, { label: "Partition", name: "partition", type: "number", min: 0, placeholder: "all" }), _jsx(Choice, { label: "Move to", options: targets, onChoose: (value) => setTo(value) }), to === "time" && _jsx(Field, { label: "Time", name: "value", type: "datetime-local", required: true }), to === "offset" && _jsx(Field, { label: "Offset", name: "value", type: "number", min: 0, required: true }), to === "shift" && _jsx(Field, { label: "Records", name: "value", type: "number", placeholder: "-100 goes back", required: true })] }) }), rows && _jsx(Preview, { group: group, rows: rows, isShift: to === "shift" })] }));
}
function Preview({ group, rows, isShift }) {
    const allowsWrites = useContext(AllowsWrites);
    const [page, setPage] = useState(1);
    const sum = (sign) => rows.reduce((total, row) => total + Math.max(0, sign * changeOf(row)), 0);
    const obstacle = !allowsWrites
        ? READ_ONLY
        : group.members
            ? `Stop the group's ${plural(group.members, "member")} first: the next commit would undo the change.`
            : undefined;
    return (_jsxs(_Fragment, { children: [_jsxs("div", { class: "card", children: [_jsx(Table, { columns: columns, rows: rows.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE) }), _jsx(Pager, { of: { page, size: PAGE_SIZE, total: rows.length }, go: setPage })] }), _jsxs("p", { role: "status", children: ["The group would read ", _jsx("strong", { children: plural(sum(-1), "record") }), " again and skip", " ", _jsx("strong", { children: sum(1) === 0 ? "none" : count(sum(1)) }), "."] }), obstacle ? (_jsx("p", { class: "notice", children: obstacle })) : (_jsx(Form, { isDangerous: true, action: `Reset ${plural(rows.length, "offset")}`, submit: () => write("reset", { group: group.id, offsets: rows, isShift }).then(closeDialog) }))] }));
}
//# sourceMappingURL=reset-offsets.js.map