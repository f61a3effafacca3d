import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Await, Badge, Facts, Heading, Link, Tabs } from "../parts/basics";
import { List } from "../parts/table";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { visible } from "../text/layout";
import { byteRate, count, seconds, time, UNKNOWN } from "../text/units";
const phases = {
    mirroring: { tone: "good", meaning: "The topics follow the source, and reject local writes." },
    forwarding: { tone: "accent", meaning: "Local writes go to the source, and return through the mirror." },
    draining: { tone: "warn", meaning: "A promotion holds writes until the source's last records are copied." },
    promoted: { tone: undefined, meaning: "This cluster owns the topics." },
    "failed-over": { tone: undefined, meaning: "This cluster owns the topics." },
};
const groupStates = {
    following: "It belongs to the source, and its offsets are copied.",
    moving: "Its final offsets are being copied.",
    moved: "It runs in this cluster.",
    local: "This cluster has a group of its own with this id, which is left alone.",
};
const noteTones = {
    problem: "bad",
    warning: "warn",
    info: undefined,
};
function Phase({ phase, isPaused, hasEnded }) {
    return (_jsxs(_Fragment, { children: [_jsx(Badge, { tone: phases[phase].tone, children: phase }), " ", isPaused && !hasEnded && _jsx(Badge, { tone: "warn", children: "paused" })] }));
}
function Stopped({ stoppedPartitions }) {
    return stoppedPartitions > 0 ? _jsxs(Badge, { tone: "bad", children: [count(stoppedPartitions), " stopped"] }) : null;
}
function Finding({ findings, stoppedPartitions }) {
    const failure = findings.find(({ isDegraded }) => isDegraded);
    return failure && stoppedPartitions === 0 ? _jsx(Badge, { tone: "bad", children: "degraded" }) : null;
}
/** Rounded down, so that 100 % means that nothing is missing. */
function Progress({ state, copiedShare, lagRecords, stoppedPartitions }) {
    if (copiedShare === null) {
        return _jsx(_Fragment, { children: state === "copying" && lagRecords !== null && stoppedPartitions === 0 ? "caught up" : UNKNOWN });
    }
    return (_jsxs("span", { class: "meter", children: [_jsx("progress", { value: copiedShare, class: "accent", "aria-hidden": true }), Math.floor(100 * copiedShare), " %"] }));
}
const lagColumns = [
    { title: "Lag", look: "number", cell: ({ lagSeconds }) => seconds(lagSeconds) },
    { title: "Lag in records", look: "number minor", cell: ({ lagRecords }) => count(lagRecords) },
];
const mirrorColumns = [
    { title: "Mirror", look: "long", cell: ({ name }) => _jsx(Link, { to: ["mirrors", name] }) },
    {
        title: "Phase",
        cell: (row) => (_jsxs(_Fragment, { children: [_jsx(Phase, { ...row }), " ", _jsx(Stopped, { ...row }), " ", _jsx(Finding, { ...row })] })),
    },
    { title: "Source", look: "long mono minor", cell: ({ bootstrap }) => bootstrap.join(", ") },
    { title: "Topics", look: "number minor", cell: ({ topics }) => count(topics) },
    { title: "Rate", look: "number minor", cell: (row) => byteRate(row.hasEnded ? null : row.bytesPerSecond) },
    ...lagColumns,
];
const topicColumns = [
    { title: "Topic", look: "long", cell: ({ name }) => _jsx(Link, { to: ["topics", name] }) },
    {
        title: "State",
        cell: (row) => (_jsxs(_Fragment, { children: [_jsx(Badge, { children: row.state }), " ", _jsx(Stopped, { ...row })] })),
    },
    { title: "Copied", look: "minor", cell: (row) => _jsx(Progress, { ...row }) },
    { title: "Partitions", look: "number minor", cell: ({ partitions }) => count(partitions) },
    ...lagColumns,
];
const failureColumns = [
    {
        title: "Partition",
        cell: ({ topic, partition }) => _jsx("a", { href: href(["topics", topic, "partitions"]), children: `${topic}-${partition}` }),
    },
    {
        title: "State",
        cell: ({ stopKind }) => (_jsx(Badge, { tone: stopKind ? "bad" : "warn", children: stopKind ? `stopped: ${stopKind}` : "retrying" })),
    },
    { title: "Cause", look: "long", cell: ({ message }) => message },
];
const groupColumns = [
    { title: "Group", look: "long", cell: ({ groupId }) => _jsx(Link, { to: ["groups", groupId] }) },
    { title: "State", cell: ({ state }) => _jsx(Badge, { tone: state === "moved" ? "good" : undefined, children: state }) },
    { title: "Meaning", look: "long minor", cell: ({ state }) => groupStates[state] },
];
const noteColumns = [
    { title: "Level", cell: ({ level }) => _jsx(Badge, { tone: noteTones[level], children: level }) },
    { title: "About", look: "minor", cell: ({ kind }) => kind },
    { title: "Note", look: "long", cell: ({ message }) => message },
];
export function MirrorsPage() {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Mirrors", note: "A mirror copies another Kafka or Moldau cluster, with the same offsets." }), _jsx(List, { name: "mirrors", params: {}, columns: mirrorColumns, keyOf: ({ name }) => name, empty: _jsxs(_Fragment, { children: ["There are no mirrors. ", _jsx("code", { children: "moldau mirror create" }), " starts one."] }) })] }));
}
export function MirrorPage({ mirror, tab }) {
    const loaded = useRead("mirror", { mirror });
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Mirrors", title: mirror, note: loaded.data && descriptionOf(loaded.data) }), _jsx(Await, { loaded: loaded, children: (found) => _jsx(Details, { mirror: found, tab: tab }) })] }));
}
function descriptionOf({ phase, isFailback, bootstrap, sourceClusterId }) {
    const source = `${isFailback ? "Failback from" : "Source:"} ${bootstrap.join(", ")} (cluster ${sourceClusterId}).`;
    return visible(`${source} ${phases[phase].meaning}`);
}
function Details({ mirror, tab }) {
    const { name, endedMs, bytesPerSecondMax, findings, declineReasons } = mirror;
    const params = { mirror: name };
    const figures = endedMs === null
        ? {
            Lag: seconds(mirror.lagSeconds),
            "Lag in records": count(mirror.lagRecords),
            Rate: byteRate(mirror.bytesPerSecond),
            ...(bytesPerSecondMax !== null && { "Rate limit": byteRate(bytesPerSecondMax) }),
        }
        : { Since: time(endedMs).slice(0, 19) };
    return (_jsxs(_Fragment, { children: [_jsx(Facts, { of: { Phase: _jsx(Phase, { ...mirror }), ...figures, Topics: count(mirror.topics), Notes: count(mirror.notes) } }), findings.map(({ isDegraded, message }) => (_jsxs("p", { class: `notice ${isDegraded ? "bad" : "warn"}`, children: [visible(message), "."] }))), declineReasons.length > 0 && (_jsxs("p", { class: "notice warn", children: ["The latest promotion was declined. ", visible(declineReasons.join(" "))] })), _jsx(Tabs, { base: ["mirrors", name], current: tab, of: {
                    Topics: (_jsx(List, { name: "mirror-topics", noun: "topics", params: params, columns: topicColumns, keyOf: (row) => row.name, empty: "The mirror has no topics." })),
                    Failures: (_jsx(List, { name: "mirror-failures", noun: "partitions", params: params, columns: failureColumns, empty: "No partition has stopped or is being retried." })),
                    Groups: (_jsx(List, { name: "mirror-groups", noun: "groups", params: params, columns: groupColumns, empty: "The mirror has no groups." })),
                    Notes: (_jsx(List, { name: "mirror-notes", noun: "notes", params: params, columns: noteColumns, empty: "There are no notes." })),
                } })] }));
}
//# sourceMappingURL=mirrors.js.map