import {
  type Group,
  type GroupRow,
  type Lag,
  type MemberRow,
  type OffsetRow,
  type Rebalance,
  stateLabel,
  type Subtopology,
  withPeriod,
} from "@moldau/console-api";
import { Await, Badge, Facts, Heading, Link, Tabs } from "../parts/basics";
import { Change } from "../parts/forms";
import { type Column, InternalSwitch, List, type ListProps, Table } from "../parts/table";
import { write } from "../state/api";
import { useRead } from "../state/hooks";
import { href, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { count, millis, plural, seconds, time, UNKNOWN } from "../text/units";
import { Configs } from "./configs";
import { Jobs } from "./jobs";
import { nameOf } from "./pipeline/stage-text";
import { TroubleBadge, TroubleNotice } from "./pipeline/trouble";
import { ReplayButton } from "./records/replay";
import { ResetOffsets } from "./reset-offsets";

const NOTABLE_LAG_SECONDS = 60;

function stateToneOf(state: string): "good" | "warn" | undefined {
  if (state === "Stable") return "good";
  return state === "Empty" || state === "Dead" ? undefined : "warn";
}

function State({ of }: { of: GroupRow }) {
  return (
    <>
      <Badge tone={stateToneOf(of.state)}>{stateLabel(of.state)}</Badge>
      <TroubleBadge of={of} />
    </>
  );
}

function PauseOrResume({ queue: { id: group, state } }: { queue: GroupRow }) {
  const change = (action: "pause" | "resume") => () => write("queue", { group, action });
  return state === "Paused" ? (
    <Change isMain label="Resume" title={`Resume ${group}`} submit={change("resume")}>
      <p>The workers receive the waiting jobs.</p>
    </Change>
  ) : (
    <Change isOnPage label="Pause" title={`Pause ${group}`} submit={change("pause")}>
      <p>Running jobs finish, and all others wait until you resume the queue.</p>
    </Change>
  );
}

function behindBy({ lag, lagSeconds }: Lag) {
  if (lag === 0) return <span class="muted">caught up</span>;
  return <span class={(lagSeconds ?? 0) >= NOTABLE_LAG_SECONDS ? "late" : undefined}>{seconds(lagSeconds)}</span>;
}

/** An old job is marked as late only if its queue is behind. */
function oldestJob(of: Lag, oldestSeconds: number | null | undefined) {
  return of.lag !== 0 && of.lagSeconds !== oldestSeconds ? seconds(oldestSeconds) : behindBy(of);
}

/** Lists a group's first topics. It omits repartition topics, whose long names would hide the topics that the user knows. */
function topicsOf({ id, topics }: GroupRow): string {
  const known = topics.filter((name) => !(name.startsWith(`${id}-`) && name.endsWith("-repartition")));
  return known.slice(0, 3).join(", ") + (known.length > 3 ? ", …" : "");
}

/** The list of groups. A group that belongs to a query, a connector or another workload (its `owner`) is shown by that name. */
export const groupList: ListProps<"groups"> = {
  name: "groups",
  params: {},
  empty: "No groups that you may see. They appear when a consumer joins or commits.",
  keyOf: ({ id }) => id,
  columns: [
    {
      title: "Group",
      look: "long",
      sort: "name",
      cell: ({ id, kind, owner }) =>
        owner && owner.kind !== "service" ? (
          <>
            <a href={href(["groups", id])} title={id}>
              {nameOf(owner)}
            </a>{" "}
            <Badge tone="accent">{owner.kind}</Badge>
          </>
        ) : (
          <>
            <Link to={["groups", id]} /> {kind !== "consumer" && <Badge tone="accent">{kind}</Badge>}
          </>
        ),
    },
    { title: "State", cell: (row) => <State of={row} /> },
    {
      title: "Topics",
      look: "long",
      cell: topicsOf,
    },
    { title: "Members", look: "number", cell: ({ members }) => count(members) },
    { title: "Lag", look: "number", cell: ({ lag }) => count(lag) },
    { title: "Behind by", look: "number", sort: "lag", cell: behindBy },
  ],
};

export function GroupsPage() {
  const internal = useRoute().query.internal === "true";
  return (
    <>
      <Heading title="Groups" note="A group is behind by the age of the oldest record that it has not committed." />
      <List {...groupList} params={{ internal }} sort="lag">
        <InternalSwitch title="The groups in which the processes of a service meet">Internal groups</InternalSwitch>
      </List>
    </>
  );
}

const offsetColumns: Column<OffsetRow>[] = [
  {
    title: "Partition",
    look: "long",
    cell: ({ topic, partition, committed }) => (
      <a
        href={href(["topics", topic], { partition, from: "offset", at: committed ?? 0 })}
        title="The records that the group reads next"
      >
        {topic}-{partition}
      </a>
    ),
  },
  { title: "Read by", look: "long", cell: ({ clientId }) => clientId ?? UNKNOWN },
  { title: "Committed", look: "number", cell: ({ committed }) => count(committed) },
  { title: "End", look: "number", cell: ({ end }) => count(end) },
  { title: "Lag", look: "number", cell: ({ lag }) => count(lag) },
  { title: "Behind by", look: "number", cell: behindBy },
];

/** The columns for a share group, whose records are the jobs of a queue. */
const queueColumns: Column<OffsetRow>[] = [
  offsetColumns[0]!,
  { title: "Start offset", look: "number", cell: ({ committed }) => count(committed) },
  { title: "Waiting", look: "number", cell: ({ waiting }) => count(waiting) },
  { title: "Running", look: "number", cell: ({ running }) => count(running) },
  { title: "Delayed", look: "number", cell: ({ delayed }) => count(delayed) },
  { title: "Oldest job", look: "number", cell: (row) => oldestJob(row, row.oldestSeconds) },
];

/** The figures above the tabs: the lag of an ordinary group, or the job counts of a share group. */
function progressOf(group: Group) {
  if (group.queue === null) return { "Behind by": behindBy(group), Lag: count(group.lag) };
  const { waiting, running, delayed, oldestSeconds, deadLetters } = group.queue;
  return {
    Waiting: count(waiting),
    Running: count(running),
    Delayed: count(delayed),
    Failed: deadLetters ? (
      <a href={href(["topics", deadLetters.topic])} title="Dead letters that were not replayed">
        {count(deadLetters.records)}
      </a>
    ) : (
      <span class="muted" title="Failed jobs are kept only with errors.deadletterqueue.topic.name">
        {UNKNOWN}
      </span>
    ),
    "Oldest job": oldestJob(group, oldestSeconds),
  };
}

const memberColumns: Column<MemberRow>[] = [
  {
    title: "Client",
    look: "long",
    cell: ({ clientId, memberId, instanceId }) => (
      <>
        {visible(clientId)} {instanceId && <Badge>static: {instanceId}</Badge>}
        <small>{visible(memberId)}</small>
      </>
    ),
  },
  { title: "Host", look: "mono", cell: ({ host }) => host.replace(/^\//, "") },
  {
    title: "Assignment",
    look: "long",
    cell: ({ assignment, tasks }) => (
      <>
        {assignment || UNKNOWN}
        {tasks && <small>Tasks: {visible(tasks)}</small>}
      </>
    ),
  },
  { title: "Partitions", look: "number", cell: ({ partitions }) => count(partitions) },
];

const topicLinks = (names: string[]) =>
  names.length === 0
    ? UNKNOWN
    : names.map((name) => (
        <p>
          <Link to={["topics", name]} />
        </p>
      ));

const topologyColumns: Column<Subtopology>[] = [
  { title: "Subtopology", look: "long", cell: ({ id }) => id },
  { title: "Reads", look: "long", cell: ({ inputs }) => topicLinks(inputs) },
  { title: "Repartitions to", look: "long", cell: ({ repartitionSinks }) => topicLinks(repartitionSinks) },
  { title: "Changelogs", look: "long", cell: ({ changelogs }) => topicLinks(changelogs) },
];

export function GroupPage({ group, tab }: { group: string; tab: string | undefined }) {
  const loaded = useRead("group", { group });
  const { deadLetters, deadLettersPending, deadLetterProblem } = loaded.data?.queue ?? {};
  return (
    <>
      <Heading above="Groups" title={group}>
        <div class="buttons">
          <a href={href(["clients"], { group })}>Clients</a>
          {loaded.data?.queue && <PauseOrResume queue={loaded.data} />}
          {deadLetters && <ReplayButton topic={deadLetters.topic} group={group} />}
          {loaded.data && <ResetOffsets group={loaded.data} />}
        </div>
      </Heading>
      <Await loaded={loaded}>
        {(found) => (
          <>
            <Facts
              of={{
                State: <State of={found} />,
                ...progressOf(found),
                Members: count(found.members),
                Protocol: [found.type, found.assignor].filter(Boolean).join(", "),
                Coordinator: <Link to={["nodes", found.coordinator]} />,
              }}
            />
            <TroubleNotice of={found.trouble} />
            {Boolean(deadLettersPending) && (
              <p class="notice warn">
                The dead letters of {plural(deadLettersPending!, "failed job")} are not written yet.
              </p>
            )}
            {deadLetterProblem && <p class="notice warn">Dead letters: {withPeriod(deadLetterProblem)}</p>}
            <Tabs
              base={["groups", group]}
              current={tab}
              of={{
                Offsets: (
                  <List
                    name="offsets"
                    noun="partitions"
                    params={{ group }}
                    columns={found.queue ? queueColumns : offsetColumns}
                    keyOf={({ topic, partition }) => `${topic}-${partition}`}
                    empty={found.queue ? "The group has read no partition yet." : "The group has committed no offsets."}
                  />
                ),
                ...(found.queue && { Jobs: <Jobs group={group} /> }),
                Members: (
                  <List
                    name="members"
                    params={{ group }}
                    columns={memberColumns}
                    empty="The group has no members now."
                  />
                ),
                ...(found.kind === "consumer" && { Rebalances: <Rebalances of={found.rebalances} /> }),
                ...(found.topology && {
                  Topology: (
                    <div class="card">
                      <Table columns={topologyColumns} rows={found.topology} />
                    </div>
                  ),
                }),
                Configuration: <Configs type="group" name={group} />,
              }}
            />
          </>
        )}
      </Await>
    </>
  );
}

function Rebalances({ of }: { of: Rebalance[] }) {
  if (of.length === 0) return <p class="card empty">No rebalances since this group's coordinator took it over.</p>;
  return (
    <ol class="card timeline">
      {of.map(({ startedAtMs, reason, generation, tookMs, slowest, removed }) => (
        <li class={tookMs === null || removed.length > 0 ? "warn" : "accent"}>
          <small>
            {time(startedAtMs).slice(0, 19)}
            {generation !== null && ` · generation ${generation}`} ·{" "}
            <span class="unbroken">{tookMs === null ? "under way" : `took ${millis(tookMs)}`}</span>
          </small>
          <p>{visible(reason)}</p>
          {slowest && slowest.tookMs > 0 && (
            <small>
              Last to join, after {millis(slowest.tookMs)}: {visible(slowest.memberId)}
            </small>
          )}
          {removed.length > 0 && <small>Removed for not joining in time: {visible(removed.join(", "))}</small>}
        </li>
      ))}
    </ol>
  );
}
