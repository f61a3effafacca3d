import type { PartitionRow, TopicRow } from "@moldau/console-api";
import { Badge, Facts, Heading, Link, Problem, Tabs } from "../parts/basics";
import { type Column, List, type ListProps } from "../parts/table";
import { useRead } from "../state/hooks";
import { setQuery, useRoute } from "../state/route";
import { byteRate, bytes, count, perSecond } from "../text/units";
import { Configs } from "./configs";
import { Records } from "./records";

function Trouble({ offline, underReplicated }: TopicRow) {
  if (offline > 0) return <Badge tone="bad">{offline} offline</Badge>;
  return underReplicated > 0 ? <Badge tone="warn">{underReplicated} under-replicated</Badge> : null;
}

const rate = (value: number | undefined) => (value === 0 ? <span class="muted">idle</span> : byteRate(value));

export const topicList: ListProps<"topics"> = {
  name: "topics",
  params: {},
  empty: (
    <>
      No topics yet. <code>moldau topic create orders</code> makes one.
    </>
  ),
  keyOf: ({ name }) => name,
  columns: [
    {
      title: "Topic",
      look: "long",
      sort: "name",
      cell: (topic) => (
        <>
          <Link to={["topics", topic.name]} /> <Trouble {...topic} />
        </>
      ),
    },
    { title: "Partitions", look: "number minor", sort: "partitions", cell: ({ partitions }) => count(partitions) },
    { title: "Replicas", look: "number minor", cell: ({ replicas }) => replicas },
    { title: "Records", look: "number minor", cell: ({ records }) => count(records) },
    { title: "Size", look: "number", sort: "sizeBytes", cell: ({ load }) => bytes(load?.sizeBytes) },
    { title: "In", look: "number", sort: "bytesIn", cell: ({ load }) => rate(load?.bytesIn) },
    { title: "Out", look: "number minor", sort: "bytesOut", cell: ({ load }) => rate(load?.bytesOut) },
  ],
};

export function TopicsPage() {
  const internal = useRoute().query.internal === "true";
  return (
    <>
      <Heading title="Topics" note="Sizes include all replicas. Rates are of the last ten seconds." />
      <List {...topicList} params={{ internal }} sort="bytesIn">
        <label class="check" title="Names that begin with an underscore">
          <input
            type="checkbox"
            checked={internal}
            onChange={() => setQuery({ internal: !internal || undefined, page: undefined })}
          />
          Internal topics
        </label>
      </List>
    </>
  );
}

const partitionColumns: Column<PartitionRow>[] = [
  { title: "Partition", cell: ({ partition }) => partition },
  {
    title: "Leader",
    cell: ({ leader }) => (leader < 0 ? <Badge tone="bad">none</Badge> : <Link to={["nodes", leader]} />),
  },
  {
    title: "Replicas",
    look: "long",
    cell: ({ replicas, isr }) =>
      replicas.map((id) => (isr.includes(id) ? <Badge>{id}</Badge> : <Badge tone="warn">{id} out of sync</Badge>)),
  },
  { title: "Start offset", look: "number minor", cell: ({ start }) => count(start) },
  { title: "End offset", look: "number", cell: ({ end }) => count(end) },
];

export function TopicPage({ topic, tab }: { topic: string; tab: string | undefined }) {
  const { data, error } = useRead("topic", { topic });
  const load = data?.load;
  return (
    <>
      <Heading above="Topics" title={topic}>
        {data && <Trouble {...data} />}
      </Heading>
      <Problem error={error} />
      {(data || !error) && (
        <>
          <Facts
            of={{
              Records: count(data?.records),
              Size: bytes(load?.sizeBytes),
              Partitions: count(data?.partitions),
              Replicas: count(data?.replicas),
              "Records in": perSecond(load?.recordsIn),
              "Bytes out": byteRate(load?.bytesOut),
            }}
          />
          <Tabs
            base={["topics", topic]}
            current={tab}
            of={{
              Records: <Records topic={topic} />,
              Partitions: (
                <List name="partitions" params={{ topic }} columns={partitionColumns} empty="No partitions." />
              ),
              Configuration: <Configs type="topic" name={topic} />,
            }}
          />
        </>
      )}
    </>
  );
}
