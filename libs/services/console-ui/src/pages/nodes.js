import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Badge, Heading, Link, Meter } from "../parts/basics";
import { LoadCharts } from "../parts/load-charts";
import { List } from "../parts/table";
import { useRead } from "../state/hooks";
import { bytes, seconds, UNKNOWN } from "../text/units";
import { Configs } from "./configs";
const tones = { up: "good", stopping: "warn", silent: "warn", fenced: "bad" };
function rolesOf({ roles, isActiveController }) {
    return roles.map((role) => (role === "controller" && isActiveController ? "active controller" : role)).join(", ");
}
function Disk({ process }) {
    if (!process?.disk)
        return _jsx(_Fragment, { children: UNKNOWN });
    const { freeBytes, sizeBytes } = process.disk;
    return _jsx(Meter, { share: 1 - freeBytes / sizeBytes, title: `${bytes(freeBytes)} of ${bytes(sizeBytes)} free` });
}
export const nodeList = {
    name: "nodes",
    params: {},
    empty: "No node has registered yet.",
    keyOf: ({ nodeId }) => nodeId,
    columns: [
        { title: "Node", cell: ({ nodeId }) => _jsx(Link, { to: ["nodes", nodeId] }) },
        { title: "State", cell: ({ state }) => _jsx(Badge, { tone: tones[state], children: state }) },
        {
            title: "Roles",
            look: "long",
            cell: (node) => (_jsxs(_Fragment, { children: [rolesOf(node), " ", node.rack && _jsx(Badge, { children: node.rack })] })),
        },
        { title: "Address", look: "minor mono", cell: ({ listeners }) => listeners[0]?.address ?? UNKNOWN },
        { title: "Event loop", cell: ({ process }) => _jsx(Meter, { share: process?.busy }) },
        { title: "Disk", look: "minor", cell: (node) => _jsx(Disk, { ...node }) },
        { title: "Memory", look: "number minor", cell: ({ process }) => bytes(process?.memoryBytes) },
        { title: "Up for", look: "number minor", cell: ({ process }) => seconds(process?.uptimeSeconds) },
        { title: "Version", look: "number minor", cell: ({ process }) => process?.version ?? UNKNOWN },
    ],
};
export function NodesPage() {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Nodes", note: "Nodes in one process share its event loop and memory." }), _jsx(List, { ...nodeList })] }));
}
export function NodePage({ id }) {
    const { data } = useRead("nodes", { q: id, size: 100 });
    const node = data?.rows.find(({ nodeId }) => String(nodeId) === id);
    if (data !== undefined && node === undefined)
        return _jsx(Heading, { above: "Nodes", title: `Node ${id}`, note: "The cluster has no such node." });
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Nodes", title: `Node ${id}`, note: node && [rolesOf(node), ...node.listeners.map(({ name, address }) => `${name}://${address}`)].join(" · "), children: node && _jsx(Badge, { tone: tones[node.state], children: node.state }) }), _jsx(LoadCharts, { node: Number(id) }), node?.roles.includes("broker") && node.state === "up" && _jsx(Configs, { type: "broker", name: id })] }));
}
//# sourceMappingURL=nodes.js.map