import type { NodeRow } from "@moldau/console-api";
import { Badge, Heading, Link, Meter, type Tone } from "../parts/basics";
import { LoadCharts } from "../parts/load-charts";
import { List, type ListProps } from "../parts/table";
import { useRead } from "../state/hooks";
import { bytes, seconds, UNKNOWN } from "../text/units";
import { Configs } from "./configs";

const tones: Record<NodeRow["state"], Tone> = { up: "good", stopping: "warn", silent: "warn", fenced: "bad" };

function rolesOf({ roles, isActiveController }: NodeRow): string {
  return roles.map((role) => (role === "controller" && isActiveController ? "active controller" : role)).join(", ");
}

function Disk({ process }: NodeRow) {
  if (!process?.disk) return <>{UNKNOWN}</>;
  const { freeBytes, sizeBytes } = process.disk;
  return <Meter share={1 - freeBytes / sizeBytes} title={`${bytes(freeBytes)} of ${bytes(sizeBytes)} free`} />;
}

export const nodeList: ListProps<"nodes"> = {
  name: "nodes",
  params: {},
  empty: "No node has registered yet.",
  keyOf: ({ nodeId }) => nodeId,
  columns: [
    { title: "Node", cell: ({ nodeId }) => <Link to={["nodes", nodeId]} /> },
    { title: "State", cell: ({ state }) => <Badge tone={tones[state]}>{state}</Badge> },
    {
      title: "Roles",
      look: "long",
      cell: (node) => (
        <>
          {rolesOf(node)} {node.rack && <Badge>{node.rack}</Badge>}
        </>
      ),
    },
    { title: "Address", look: "minor mono", cell: ({ listeners }) => listeners[0]?.address ?? UNKNOWN },
    { title: "Event loop", cell: ({ process }) => <Meter share={process?.busy} /> },
    { title: "Disk", look: "minor", cell: (node) => <Disk {...node} /> },
    { title: "Memory", look: "number minor", cell: ({ process }) => bytes(process?.memoryBytes) },
    { title: "Up for", look: "number minor", cell: ({ process }) => seconds(process?.uptimeSeconds) },
    { title: "Version", look: "number minor", cell: ({ process }) => process?.version ?? UNKNOWN },
  ],
};

export function NodesPage() {
  return (
    <>
      <Heading title="Nodes" note="Nodes in one process share its event loop and memory." />
      <List {...nodeList} />
    </>
  );
}

export function NodePage({ id }: { id: string }) {
  const { data } = useRead("nodes", { q: id, size: 100 });
  const node = data?.rows.find(({ nodeId }) => String(nodeId) === id);
  if (data !== undefined && node === undefined)
    return <Heading above="Nodes" title={`Node ${id}`} note="The cluster has no such node." />;
  return (
    <>
      <Heading
        above="Nodes"
        title={`Node ${id}`}
        note={node && [rolesOf(node), ...node.listeners.map(({ name, address }) => `${name}://${address}`)].join(" · ")}
      >
        {node && <Badge tone={tones[node.state]}>{node.state}</Badge>}
      </Heading>
      <LoadCharts node={Number(id)} />
      {node?.roles.includes("broker") && node.state === "up" && <Configs type="broker" name={id} />}
    </>
  );
}
