import { type NodeRow, rolesLabel, type ServiceRow } from "@moldau/console-api";
import { GENERATED_NODE_IDS } from "@moldau/base";
import { Badge, Heading, Meter, type Tone } from "../parts/basics";
import { LoadCharts } from "../parts/load-charts";
import { List, type ListProps, Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { visible } from "../text/layout";
import { byteRate, bytes, count, percent, seconds, UNKNOWN } from "../text/units";
import { Configs } from "./configs";
import { nameOf } from "./pipeline/stage-text";

/** The threshold of the health check. */
const FREE_SHARE_MIN = 0.15;

const tones: Record<NodeRow["state"], Tone> = { up: "good", stopping: "warn", silent: "warn", fenced: "bad" };
const serviceTones: Record<ServiceRow["state"], Tone> = { up: "good", stopped: "warn", silent: "bad", failed: "bad" };

/**
 * Shows a node's free disk space in bytes. A percentage would differ from the balancer's, which omits the blocks that the
 * file system reserves.
 */
function Disk({ process }: NodeRow) {
  if (!process?.disk) return <>{UNKNOWN}</>;
  const { freeBytes, sizeBytes } = process.disk;
  return (
    <span title={`of ${bytes(sizeBytes)}`}>
      {freeBytes < FREE_SHARE_MIN * sizeBytes ? <Badge tone="warn">{bytes(freeBytes)}</Badge> : bytes(freeBytes)}
    </span>
  );
}

/** An id that the operator has chosen stays visible, because logs and traces use it. */
function NodeLink({ nodeId, name }: NodeRow) {
  return (
    <>
      <a href={href(["nodes", nodeId])}>{visible(name ?? String(nodeId))}</a>
      {name !== undefined && nodeId < GENERATED_NODE_IDS.min && <span class="muted"> ({nodeId})</span>}
    </>
  );
}

export const nodeList: ListProps<"nodes"> = {
  name: "nodes",
  params: {},
  empty: "No node has registered yet.",
  keyOf: ({ nodeId }) => nodeId,
  columns: [
    { title: "Node", cell: (node) => <NodeLink {...node} /> },
    { title: "State", cell: ({ state }) => <Badge tone={tones[state]}>{state}</Badge> },
    {
      title: "Roles",
      look: "long",
      cell: (node) => (
        <>
          {rolesLabel(node)} {node.rack && <Badge>{node.rack}</Badge>} {node.pool && <Badge>pool {node.pool}</Badge>}
        </>
      ),
    },
    { title: "Address for clients", look: "mono", cell: ({ listeners }) => listeners[0]?.address ?? UNKNOWN },
    { title: "Event loop", cell: ({ process }) => <Meter share={process?.busy} /> },
    { title: "Disk free", look: "number", cell: (node) => <Disk {...node} /> },
    { title: "Memory", look: "number", cell: ({ process }) => bytes(process?.memoryBytes) },
    { title: "Up for", look: "number", cell: ({ process }) => seconds(process?.uptimeSeconds) },
    { title: "Version", look: "number", cell: ({ process }) => process?.version ?? UNKNOWN },
  ],
};

export function NodesPage() {
  return (
    <>
      <Heading title="Nodes" note="Nodes in one process share its event loop and memory." />
      <List {...nodeList} />
      <Gateways />
      <Services />
    </>
  );
}

function Gateways() {
  const rows = useRead("nodes", { role: "gateway", size: 100 }).data?.rows ?? [];
  if (rows.length === 0) return null;
  return (
    <section class="card" aria-label="Gateways">
      <header>
        <h2>Gateways</h2>
      </header>
      <Table
        rows={rows}
        keyOf={({ nodeId }) => nodeId}
        columns={[
          nodeList.columns[0]!,
          { title: "Pool", cell: ({ pool }) => pool ?? "(default)" },
          {
            title: "Connections",
            look: "number",
            cell: ({ nodeId, clients }) => (
              <a href={href(["clients"], { gateway: nodeId })}>{count(clients?.connections)}</a>
            ),
          },
          { title: "In", look: "number", cell: ({ clients }) => byteRate(clients?.bytesIn) },
          { title: "Out", look: "number", cell: ({ clients }) => byteRate(clients?.bytesOut) },
          { title: "Cache hits", look: "number", cell: ({ clients }) => percent(clients?.cache?.hits) },
          { title: "Saved by the cache", look: "number", cell: ({ clients }) => byteRate(clients?.cache?.savedBytes) },
        ]}
      />
    </section>
  );
}

function Services() {
  const rows = useRead("services", { size: 100 }).data?.rows ?? [];
  if (rows.length === 0) return null;
  return (
    <section class="card" aria-label="Services">
      <header>
        <h2>Services</h2>
      </header>
      <Table
        rows={rows}
        columns={[
          { title: "Service", cell: ({ service }) => nameOf({ kind: "service", name: service }) },
          { title: "State", cell: ({ state }) => <Badge tone={serviceTones[state]}>{state}</Badge> },
          { title: "Process", look: "long mono", cell: ({ instance }) => instance },
        ]}
      />
    </section>
  );
}

function noteOf(node: NodeRow): string {
  const listeners = node.listeners.map(({ name, address }) => `${name}://${address}`);
  return [rolesLabel(node), ...(node.name === undefined ? [] : [`node ${node.nodeId}`]), ...listeners].join(" · ");
}

export function NodePage({ id }: { id: string }) {
  const { data } = useRead("nodes", { node: id });
  const node = data?.rows[0];
  if (data !== undefined && node === undefined)
    return <Heading above="Nodes" title={`Node ${id}`} note="The cluster has no such node." />;
  return (
    <>
      <Heading above="Nodes" title={node?.name ?? `Node ${id}`} note={node && noteOf(node)}>
        {node && (
          <div class="buttons">
            {node.roles.includes("gateway") && <a href={href(["clients"], { gateway: id })}>Clients</a>}
            <Badge tone={tones[node.state]}>{node.state}</Badge>
          </div>
        )}
      </Heading>
      <LoadCharts node={Number(id)} />
      {node?.roles.includes("broker") && node.state === "up" && <Configs type="broker" name={id} />}
    </>
  );
}
