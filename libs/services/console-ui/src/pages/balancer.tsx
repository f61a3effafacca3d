import type { Balancer, BalancerBrokerRow, BalancerMoveRow } from "@moldau/console-api";
import { Await, Badge, Heading, Link, Meter, type Tone } from "../parts/basics";
import { type Column, List, Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { byteRate, bytes, count } from "../text/units";

const notes: Record<Balancer["mode"], string> = {
  off: "Replicas move only to decommission a broker, or when topics grow with the cluster. moldau.balancer.mode turns the balancer on.",
  advise: "The controller proposes moves. It starts them if moldau.balancer.mode is repair or full.",
  repair: "The controller replaces lost replicas, spreads replicas over racks, and relieves full disks.",
  full: "The controller repairs the cluster, and evens out replicas and traffic.",
};
const brokerTones: Record<BalancerBrokerRow["state"], Tone> = {
  up: "good",
  starting: "good",
  down: "warn",
  lost: "bad",
};
const moveTones: Partial<Record<BalancerMoveRow["state"], Tone>> = {
  running: "accent",
  finished: "good",
  cancelled: "warn",
};

const obstacleColumns: Column<Balancer["obstacles"][number]>[] = [
  {
    title: "State",
    cell: ({ needsOperator }) => (needsOperator ? <Badge tone="bad">blocked</Badge> : <Badge>waiting</Badge>),
  },
  { title: "Goal", cell: ({ goal }) => goal },
  { title: "Obstacle", look: "long", cell: ({ text }) => text },
];

const brokerColumns: Column<BalancerBrokerRow>[] = [
  { title: "Broker", cell: ({ nodeId }) => <Link to={["nodes", nodeId]} /> },
  {
    title: "State",
    cell: ({ state, decommission, rack }) => (
      <>
        <Badge tone={brokerTones[state]}>{state}</Badge> {decommission && <Badge tone="warn">{decommission}</Badge>}{" "}
        {rack && <Badge>{rack}</Badge>}
      </>
    ),
  },
  { title: "Disk used", cell: ({ diskUsage }) => <Meter share={diskUsage} /> },
  { title: "Replicas", look: "number", cell: ({ replicas }) => count(replicas) },
  { title: "Leaders", look: "number", cell: ({ leaders }) => count(leaders) },
  { title: "Size", look: "number", cell: (row) => bytes(row.bytes) },
  { title: "Traffic", look: "number", cell: (row) => byteRate(row.trafficBytesPerSecond) },
];

const moveColumns: Column<BalancerMoveRow>[] = [
  {
    title: "Partition",
    cell: ({ topic, partition }) => <a href={href(["topics", topic, "partitions"])}>{`${topic}-${partition}`}</a>,
  },
  { title: "State", cell: ({ state }) => <Badge tone={moveTones[state]}>{state}</Badge> },
  { title: "Replicas", look: "mono", cell: ({ from, to }) => `${from.join()} → ${to.join()}` },
  { title: "Reason", look: "long", cell: ({ reason }) => reason },
  {
    title: "Copy",
    look: "number",
    cell: (row) => `${row.copiedBytes === undefined ? "" : `${bytes(row.copiedBytes)} of `}${bytes(row.bytes)}`,
  },
];

/** Shows the controller's balancer: the load of each broker, the replica moves, and the "obstacles" that prevent a move. */
export function BalancerPage() {
  const loaded = useRead("balancer", {});
  const mode = loaded.data?.mode;
  return (
    <>
      <Heading title="Balancer" note={mode && notes[mode]}>
        {mode && <Badge tone="accent">mode: {mode}</Badge>}
      </Heading>
      <Await loaded={loaded}>{(found) => <Status {...found} />}</Await>
    </>
  );
}

function Status({ brokers, obstacles }: Balancer) {
  return (
    <>
      {obstacles.length > 0 && (
        <section class="card" aria-label="Obstacles">
          <Table columns={obstacleColumns} rows={obstacles} />
        </section>
      )}
      <section class="card" aria-label="Brokers">
        <Table columns={brokerColumns} rows={brokers} keyOf={({ nodeId }) => nodeId} />
      </section>
      <List
        name="balancer-moves"
        noun="moves"
        params={{}}
        columns={moveColumns}
        empty="No moves are running or advised."
      />
    </>
  );
}
