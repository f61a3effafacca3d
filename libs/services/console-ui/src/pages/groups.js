import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Await, Badge, Facts, Heading, Link, Tabs } from "../parts/basics";
import { InternalSwitch, List, Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { href, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { count, millis, plural, seconds, time, UNKNOWN } from "../text/units";
import { Configs } from "./configs";
import { nameOf } from "./pipeline/stage-text";
import { ReplayButton } from "./records/replay";
import { ResetOffsets } from "./reset-offsets";
const NOTABLE_LAG_SECONDS = 60;
function State({ of }) {
    return (_jsx(Badge, { tone: of === "Stable" ? "good" : of === "Empty" || of === "Dead" ? undefined : "warn", children: of.replace(/\B[A-Z]/g, " $&").toLowerCase() }));
}
function behindBy({ lag, lagSeconds }) {
    if (lag === 0)
        return _jsx("span", { class: "muted", children: "caught up" });
    return _jsx("span", { class: (lagSeconds ?? 0) >= NOTABLE_LAG_SECONDS ? "late" : undefined, children: seconds(lagSeconds) });
}
export const groupList = {
    name: "groups",
    params: {},
    empty: "No groups yet. They appear when a consumer joins or commits.",
    keyOf: ({ id }) => id,
    columns: [
        {
            title: "Group",
            look: "long",
            sort: "name",
            cell: ({ id, kind, owner }) => owner && owner.kind !== "service" ? (_jsxs(_Fragment, { children: [_jsx("a", { href: href(["groups", id]), title: id, children: nameOf(owner) }), " ", _jsx(Badge, { tone: "accent", children: owner.kind })] })) : (_jsxs(_Fragment, { children: [_jsx(Link, { to: ["groups", id] }), " ", kind !== "consumer" && _jsx(Badge, { tone: "accent", children: kind })] })),
        },
        { title: "State", cell: ({ state }) => _jsx(State, { of: state }) },
        {
            title: "Topics",
            look: "long minor",
            cell: ({ topics }) => topics.slice(0, 3).join(", ") + (topics.length > 3 ? ", …" : ""),
        },
        { title: "Members", look: "number minor", cell: ({ members }) => count(members) },
        { title: "Lag", look: "number minor", cell: ({ lag }) => count(lag) },
        { title: "Behind by", look: "number", sort: "lag", cell: behindBy },
    ],
};
export function GroupsPage() {
    const internal = useRoute().query.internal === "true";
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Groups", note: "A group is behind by the age of the oldest record that it has not committed." }), _jsx(List, { ...groupList, params: { internal }, sort: "lag", children: _jsx(InternalSwitch, { title: "The groups in which the processes of a service meet", children: "Internal groups" }) })] }));
}
const offsetColumns = [
    {
        title: "Partition",
        look: "long",
        cell: ({ topic, partition, committed }) => (_jsxs("a", { href: href(["topics", topic], { partition, from: "offset", at: committed ?? 0 }), title: "The records that the group reads next", children: [topic, "-", partition] })),
    },
    { title: "Read by", look: "long minor", cell: ({ clientId }) => clientId ?? UNKNOWN },
    { title: "Committed", look: "number minor", cell: ({ committed }) => count(committed) },
    { title: "End", look: "number minor", cell: ({ end }) => count(end) },
    { title: "Lag", look: "number", cell: ({ lag }) => count(lag) },
    { title: "Behind by", look: "number", cell: behindBy },
];
const queueColumns = [
    offsetColumns[0],
    { title: "Start offset", look: "number minor", cell: ({ committed }) => count(committed) },
    { title: "Waiting", look: "number", cell: ({ waiting }) => count(waiting) },
    { title: "Running", look: "number", cell: ({ running }) => count(running) },
    { title: "Delayed", look: "number minor", cell: ({ delayed }) => count(delayed) },
    { title: "Oldest job", look: "number minor", cell: behindBy },
];
function progressOf(group) {
    if (group.queue === null)
        return { "Behind by": behindBy(group), Lag: count(group.lag) };
    const { waiting, running, delayed, deadLetters } = group.queue;
    return {
        Waiting: count(waiting),
        Running: count(running),
        Delayed: count(delayed),
        Failed: deadLetters ? (_jsx("a", { href: href(["topics", deadLetters.topic]), title: "Dead letters that were not replayed", children: count(deadLetters.records) })) : (_jsx("span", { class: "muted", title: "Failed jobs are kept only with errors.deadletterqueue.topic.name", children: UNKNOWN })),
        "Oldest job": behindBy(group),
    };
}
const memberColumns = [
    {
        title: "Client",
        look: "long",
        cell: ({ clientId, memberId, instanceId }) => (_jsxs(_Fragment, { children: [visible(clientId), " ", instanceId && _jsxs(Badge, { children: ["static: ", instanceId] }), _jsx("small", { children: visible(memberId) })] })),
    },
    { title: "Host", look: "mono minor", cell: ({ host }) => host.replace(/^\//, "") },
    {
        title: "Assignment",
        look: "long",
        cell: ({ assignment, tasks }) => (_jsxs(_Fragment, { children: [assignment || UNKNOWN, tasks && _jsxs("small", { children: ["Tasks: ", visible(tasks)] })] })),
    },
    { title: "Partitions", look: "number minor", cell: ({ partitions }) => count(partitions) },
];
const topicLinks = (names) => names.length === 0
    ? UNKNOWN
    : names.map((name) => (_jsx("p", { children: _jsx(Link, { to: ["topics", name] }) })));
const topologyColumns = [
    { title: "Subtopology", look: "long", cell: ({ id }) => id },
    { title: "Reads", look: "long", cell: ({ inputs }) => topicLinks(inputs) },
    { title: "Repartitions to", look: "long minor", cell: ({ repartitionSinks }) => topicLinks(repartitionSinks) },
    { title: "Changelogs", look: "long minor", cell: ({ changelogs }) => topicLinks(changelogs) },
];
export function GroupPage({ group, tab }) {
    const loaded = useRead("group", { group });
    const { deadLetters, deadLettersPending, deadLetterProblem } = loaded.data?.queue ?? {};
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Groups", title: group, children: _jsxs("div", { class: "buttons", children: [deadLetters && _jsx(ReplayButton, { topic: deadLetters.topic, group: group }), loaded.data && _jsx(ResetOffsets, { group: loaded.data })] }) }), _jsx(Await, { loaded: loaded, children: (found) => (_jsxs(_Fragment, { children: [_jsx(Facts, { of: {
                                State: _jsx(State, { of: found.state }),
                                ...progressOf(found),
                                Members: count(found.members),
                                Protocol: [found.type, found.assignor].filter(Boolean).join(", "),
                                Coordinator: _jsx(Link, { to: ["nodes", found.coordinator] }),
                            } }), Boolean(deadLettersPending) && (_jsxs("p", { class: "notice warn", children: ["The dead letters of ", plural(deadLettersPending, "failed job"), " are not written yet."] })), deadLetterProblem && _jsxs("p", { class: "notice warn", children: ["Dead letters: ", deadLetterProblem, "."] }), _jsx(Tabs, { base: ["groups", group], current: tab, of: {
                                Offsets: (_jsx(List, { name: "offsets", noun: "partitions", params: { group }, columns: found.queue ? queueColumns : offsetColumns, keyOf: ({ topic, partition }) => `${topic}-${partition}`, empty: found.queue ? "The group has read no partition yet." : "The group has committed no offsets." })),
                                Members: (_jsx(List, { name: "members", params: { group }, columns: memberColumns, empty: "The group has no members now." })),
                                ...(found.kind === "consumer" && { Rebalances: _jsx(Rebalances, { of: found.rebalances }) }),
                                ...(found.topology && {
                                    Topology: (_jsx("div", { class: "card", children: _jsx(Table, { columns: topologyColumns, rows: found.topology }) })),
                                }),
                                Configuration: _jsx(Configs, { type: "group", name: group }),
                            } })] })) })] }));
}
function Rebalances({ of }) {
    if (of.length === 0)
        return _jsx("p", { class: "card empty", children: "No rebalances since this group's coordinator took it over." });
    return (_jsx("ol", { class: "card timeline", children: of.map(({ startedAtMs, reason, generation, tookMs, slowest, removed }) => (_jsxs("li", { class: tookMs === null || removed.length > 0 ? "warn" : "accent", children: [_jsxs("small", { children: [time(startedAtMs).slice(0, 19), generation !== null && ` · generation ${generation}`, " \u00B7", " ", _jsx("span", { class: "unbroken", children: tookMs === null ? "under way" : `took ${millis(tookMs)}` })] }), _jsx("p", { children: visible(reason) }), slowest && slowest.tookMs > 0 && (_jsxs("small", { children: ["Last to join, after ", millis(slowest.tookMs), ": ", visible(slowest.memberId)] })), removed.length > 0 && _jsxs("small", { children: ["Removed for not joining in time: ", visible(removed.join(", "))] })] }))) }));
}
//# sourceMappingURL=groups.js.map