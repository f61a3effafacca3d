import { type PartitionRow, printQuantity, type Topic, type TopicRow } from "@moldau/console-api";
import { Badge, Facts, Heading, Link, Problem, Tabs } from "../../parts/basics";
import { useObstacle } from "../../parts/forms";
import { type Column, InternalSwitch, List, type ListProps } from "../../parts/table";
import { useRead } from "../../state/hooks";
import { href, setQuery, useRoute } from "../../state/route";
import { byteRate, bytes, count, perSecond, UNKNOWN } from "../../text/units";
import { Configs } from "../configs";
import { groupList } from "../groups";
import { uploadLag } from "../object-store";
import { titleOf } from "../pipeline/stage-text";
import { ProduceDialog } from "../records/produce";
import { Records } from "../records/records";
import { Skew } from "./skew";
import { CreateTopic, denialOf, TopicChanges } from "./topic-changes";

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
      No topics that you may see. <code>moldau topic create orders</code> makes one.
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
          {topic.owner && <small>{titleOf(topic.owner)}</small>}
        </>
      ),
    },
    { title: "Partitions", look: "number", sort: "partitions", cell: ({ partitions }) => count(partitions) },
    { title: "Replicas", look: "number", cell: ({ replicas }) => replicas },
    { title: "Records", look: "number", cell: ({ records }) => count(records) },
    {
      title: "Size",
      look: "number",
      sort: "sizeBytes",
      cell: ({ load, remote }) => (
        <>
          {bytes(load?.sizeBytes)}
          {remote && <small>{bytes(remote.sizeBytes)} remote</small>}
        </>
      ),
    },
    { title: "In", look: "number", sort: "bytesIn", cell: ({ load }) => rate(load?.bytesIn) },
    { title: "Out", look: "number", sort: "bytesOut", cell: ({ load }) => rate(load?.bytesOut) },
  ],
};

export function TopicsPage() {
  const internal = useRoute().query.internal === "true";
  return (
    <>
      <Heading title="Topics" note="Sizes include all replicas. Rates are of the last ten seconds.">
        <CreateTopic />
      </Heading>
      <List {...topicList} params={{ internal }} sort="bytesIn">
        <InternalSwitch title="The topics of services and streams applications, and names that begin with an underscore">
          Internal topics
        </InternalSwitch>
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
  { title: "Start offset", look: "number", cell: ({ start }) => count(start) },
  { title: "End offset", look: "number", cell: ({ end }) => count(end) },
];

const consumerColumns = groupList.columns.filter(({ title }) => title !== "Topics");

/** Time and size limit the log only if old segments are deleted. */
function retentionOf({ compacts, deletes, retentionMs, retentionBytes }: NonNullable<Topic["policy"]>): string {
  if (!deletes) return compacts ? "latest per key" : "no limit";
  const limits = [
    retentionMs !== "-1" && (printQuantity(retentionMs, { unit: "ms", unlimited: null }) ?? `${retentionMs} ms`),
    !retentionBytes.startsWith("-") &&
      `${printQuantity(retentionBytes, { unit: "bytes", unlimited: null }) ?? `${retentionBytes} B`} per partition`,
  ];
  return limits.filter(Boolean).join(" or ") || "no limit";
}

export function TopicPage({ topic, tab }: { topic: string; tab: string | undefined }) {
  const { data, error } = useRead("topic", { topic });
  const { load, policy, remote } = data ?? {};
  const { produce } = useRoute().query;
  const whyNoProduce = useObstacle(data && denialOf(data, "Write"));
  return (
    <>
      <Heading above="Topics" title={topic}>
        {data && (
          <div class="buttons">
            <Trouble {...data} />
            <a href={href(["clients"], { topic })}>Clients</a>
            <a href={href(["traces"], { topic })}>Traces</a>
            <a href={href(["pipeline"], { topic })}>Pipeline</a>
            <TopicChanges topic={data} />
            <button
              class={whyNoProduce === undefined ? "primary" : undefined}
              aria-keyshortcuts="p"
              disabled={whyNoProduce !== undefined}
              title={whyNoProduce}
              onClick={() => setQuery({ produce: "new" })}
            >
              Produce
            </button>
          </div>
        )}
      </Heading>
      <Problem error={error} />
      {(data || !error) && (
        <>
          <Facts
            of={{
              Records: count(data?.records),
              ...(remote
                ? {
                    "Local size": bytes(load?.sizeBytes),
                    "Remote size": bytes(remote.sizeBytes),
                    "Upload lag": uploadLag(remote),
                  }
                : { Size: bytes(load?.sizeBytes) }),
              Partitions: count(data?.partitions),
              Replicas: count(data?.replicas),
              "Records in": perSecond(load?.recordsIn),
              "Bytes out": byteRate(load?.bytesOut),
              "Cleanup policy": policy ? policy.cleanup.join(", ") || "none" : UNKNOWN,
              Retention: policy ? retentionOf(policy) : UNKNOWN,
            }}
          />
          <Tabs
            base={["topics", topic]}
            current={tab}
            of={{
              Records: <Records topic={topic} whyNoProduce={whyNoProduce} />,
              Consumers: (
                <List
                  name="consumers"
                  noun="groups"
                  params={{ topic }}
                  columns={consumerColumns}
                  keyOf={({ id }) => id}
                  empty="No group reads this topic. Consumers without a group are not listed."
                />
              ),
              Partitions: (
                <List name="partitions" params={{ topic }} columns={partitionColumns} empty="No partitions." />
              ),
              Skew: <Skew topic={topic} whyNoRead={data && denialOf(data, "Read")} />,
              Configuration: <Configs type="topic" name={topic} />,
            }}
          />
        </>
      )}
      {produce && data && whyNoProduce === undefined && <ProduceDialog key={produce} topic={topic} from={produce} />}
    </>
  );
}
