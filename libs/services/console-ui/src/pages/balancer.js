import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Await, Badge, Heading, Link, Meter } from "../parts/basics";
import { List, Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { byteRate, bytes, count } from "../text/units";
const notes = {
    off: "Replicas move only to decommission a broker. moldau.balancer.mode turns the balancer on.",
    advise: "The controller proposes moves. It starts them if moldau.balancer.mode is repair or full.",
    repair: "The controller replaces lost replicas, spreads replicas over racks, and relieves full disks.",
    full: "The controller repairs the cluster, and evens out replicas and traffic.",
};
const brokerTones = {
    up: "good",
    starting: "good",
    down: "warn",
    lost: "bad",
};
const moveTones = {
    running: "accent",
    finished: "good",
    cancelled: "warn",
};
const obstacleColumns = [
    {
        title: "State",
        cell: ({ needsOperator }) => (needsOperator ? _jsx(Badge, { tone: "bad", children: "blocked" }) : _jsx(Badge, { children: "waiting" })),
    },
    { title: "Goal", look: "minor", cell: ({ goal }) => goal },
    { title: "Obstacle", look: "long", cell: ({ text }) => text },
];
const brokerColumns = [
    { title: "Broker", cell: ({ nodeId }) => _jsx(Link, { to: ["nodes", nodeId] }) },
    {
        title: "State",
        cell: ({ state, decommission, rack }) => (_jsxs(_Fragment, { children: [_jsx(Badge, { tone: brokerTones[state], children: state }), " ", decommission && _jsx(Badge, { tone: "warn", children: decommission }), " ", rack && _jsx(Badge, { children: rack })] })),
    },
    { title: "Disk", look: "minor", cell: ({ diskUsage }) => _jsx(Meter, { share: diskUsage }) },
    { title: "Replicas", look: "number", cell: ({ replicas }) => count(replicas) },
    { title: "Leaders", look: "number minor", cell: ({ leaders }) => count(leaders) },
    { title: "Size", look: "number minor", cell: (row) => bytes(row.bytes) },
    { title: "Traffic", look: "number", cell: (row) => byteRate(row.trafficBytesPerSecond) },
];
const moveColumns = [
    {
        title: "Partition",
        cell: ({ topic, partition }) => _jsx("a", { href: href(["topics", topic, "partitions"]), children: `${topic}-${partition}` }),
    },
    { title: "State", cell: ({ state }) => _jsx(Badge, { tone: moveTones[state], children: state }) },
    { title: "Replicas", look: "minor mono", cell: ({ from, to }) => `${from.join()} → ${to.join()}` },
    { title: "Reason", look: "long", cell: ({ reason }) => reason },
    {
        title: "Copy",
        look: "number minor",
        cell: (row) => `${row.copiedBytes === undefined ? "" : `${bytes(row.copiedBytes)} of `}${bytes(row.bytes)}`,
    },
];
export function BalancerPage() {
    const loaded = useRead("balancer", {});
    const mode = loaded.data?.mode;
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Balancer", note: mode && notes[mode], children: mode && _jsxs(Badge, { tone: "accent", children: ["mode: ", mode] }) }), _jsx(Await, { loaded: loaded, children: (found) => found === null ? (_jsx("p", { class: "notice", children: "The active controller runs a release without a balancer." })) : (_jsx(Status, { ...found })) })] }));
}
function Status({ brokers, obstacles }) {
    return (_jsxs(_Fragment, { children: [obstacles.length > 0 && (_jsx("section", { class: "card", "aria-label": "Obstacles", children: _jsx(Table, { columns: obstacleColumns, rows: obstacles }) })), _jsx("section", { class: "card", "aria-label": "Brokers", children: _jsx(Table, { columns: brokerColumns, rows: brokers, keyOf: ({ nodeId }) => nodeId }) }), _jsx(List, { name: "balancer-moves", noun: "moves", params: {}, columns: moveColumns, empty: "No moves are running or advised." })] }));
}
//# sourceMappingURL=balancer.js.map