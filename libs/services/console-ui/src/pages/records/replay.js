import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useEffect, useRef, useState } from "preact/hooks";
import { Await, Link } from "../../parts/basics";
import { Dialog, Form, useObstacle } from "../../parts/forms";
import { Table } from "../../parts/table";
import { read, write } from "../../state/api";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { count, plural } from "../../text/units";
const SKIPPED_SHOWN = 5;
const columns = [
    { title: "To topic", look: "long", cell: ({ topic }) => topic },
    { title: "Records", look: "number", cell: ({ records }) => count(records) },
];
/** The preview changes nothing, so a read-only console has it too. `group` limits it to a share group's letters. */
export function ReplayButton(request) {
    const [isOpen, setOpen] = useState(false);
    return (_jsxs(_Fragment, { children: [_jsx("button", { onClick: () => setOpen(true), children: "Replay dead letters" }), isOpen && (_jsx(Dialog, { look: "wide", title: `Replay ${request.topic}`, onClose: () => setOpen(false), children: _jsx(Preview, { request: request }) }))] }));
}
function Preview({ request }) {
    // It loads only once, so that the replay's own changes do not replace it.
    const [loaded, setLoaded] = useState({ isBusy: true });
    useEffect(() => {
        const ending = new AbortController();
        read("replay-preview", { topic: request.topic, group: request.group }, ending.signal).then((data) => setLoaded({ data, isBusy: false }), (error) => setLoaded({ error, isBusy: false }));
        return () => ending.abort();
    }, []);
    return (_jsx(Await, { loaded: loaded, children: (preview) => (_jsxs(_Fragment, { children: [_jsxs("p", { children: [preview.sent === 0
                            ? "No dead letters are waiting to be replayed."
                            : "Each record is produced again to the topic from which it came, so every group that reads that topic receives it again. The dead letters stay here, and the next replay starts after them.", !preview.isComplete && " There are more dead letters than these, so replay again afterward."] }), preview.sent > 0 && (_jsx("div", { class: "card", children: _jsx(Table, { columns: columns, rows: preview.sentByTopic }) })), _jsx(Skipped, { of: preview }), preview.sent > 0 && _jsx(Replay, { request: request, total: preview.sent })] })) }));
}
function Skipped({ of: { skipped, skippedLetters } }) {
    if (skipped === 0)
        return null;
    return (_jsxs("div", { class: "notice warn", children: [plural(skipped, "record"), " will be skipped:", _jsx("ul", { class: "reasons", children: skippedLetters.slice(0, SKIPPED_SHOWN).map(({ partition, offset, reason }) => (_jsxs("li", { children: ["Partition ", partition, ", offset ", offset, ": ", visible(reason)] }))) })] }));
}
/** Sends no more records than the preview showed. Closing the dialog ends it after the current request. */
function Replay({ request, total }) {
    const obstacle = useObstacle();
    const [{ sent, isDone }, setProgress] = useState({ sent: 0, isDone: false });
    const isClosed = useRef(false);
    useEffect(() => () => void (isClosed.current = true), []);
    const replay = async () => {
        for (let now = { sent, isDone }; !now.isDone && !isClosed.current; setProgress(now)) {
            const result = await write("replay", { ...request, limit: total - now.sent });
            now = { sent: now.sent + result.sent, isDone: result.isComplete || now.sent + result.sent >= total };
        }
    };
    if (obstacle !== undefined)
        return _jsx("p", { class: "notice", children: obstacle });
    if (isDone)
        return (_jsxs("p", { class: "notice good", role: "status", children: ["Replayed ", plural(sent, "record"), "."] }));
    return (_jsx(Form, { action: `Replay ${plural(total - sent, "record")}`, status: sent > 0 && `${count(sent)} replayed so far`, submit: replay }));
}
/** Where a record has failed, and a button that sends this record back. */
export function DeadLetterOrigin({ topic, at, of: letter }) {
    const obstacle = useObstacle();
    const [outcome, setOutcome] = useState(undefined);
    const { partition, offset, groupId, error, redrives } = letter;
    const hasPlace = partition !== null && offset !== null;
    return (_jsxs("section", { class: "card failure warn", "aria-label": "Dead letter", children: [_jsx("h3", { children: "Dead letter" }), _jsxs("p", { children: ["It failed in", " ", _jsxs("a", { href: href(["topics", letter.topic], { record: hasPlace ? `${partition}-${offset}` : undefined }), children: [visible(letter.topic), hasPlace && `, partition ${partition}, offset ${offset}`] }), groupId !== null && (_jsxs(_Fragment, { children: [", in the group ", _jsx(Link, { to: ["groups", groupId] })] })), redrives > 0 && `, after ${plural(redrives, "replay")}`, "."] }), error && _jsx("p", { class: "mono", children: visible(error) }), outcome !== undefined ? (_jsx("p", { class: `notice ${outcome.sent > 0 ? "good" : "bad"}`, role: "status", children: outcome.sent > 0
                    ? "Replayed."
                    : `Not replayed: ${visible(outcome.skippedLetters[0]?.reason ?? "try again")}.` })) : (obstacle === undefined && (_jsx(Form, { action: "Replay this record", submit: () => write("replay", { topic, only: at }).then(setOutcome) })))] }));
}
//# sourceMappingURL=replay.js.map