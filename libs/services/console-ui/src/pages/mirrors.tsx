import {
  type Mirror,
  mirroredGroupMeanings,
  type MirroredGroupRow,
  type MirroredTopicRow,
  type MirrorFailureRow,
  type MirrorLag,
  type MirrorNoteRow,
  type MirrorRow,
  withPeriod,
} from "@moldau/console-api";
import { Await, Badge, Facts, Heading, Link, Tabs, type Tone } from "../parts/basics";
import { type Column, List } from "../parts/table";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { visible } from "../text/layout";
import { byteRate, count, seconds, time, UNKNOWN } from "../text/units";

const phases: Record<MirrorRow["phase"], { tone: Tone | undefined; meaning: string }> = {
  mirroring: { tone: "good", meaning: "The topics follow the source, and reject local writes." },
  forwarding: { tone: "accent", meaning: "Local writes go to the source, and return through the mirror." },
  draining: { tone: "warn", meaning: "A promotion holds writes until the source's last records are copied." },
  promoted: { tone: undefined, meaning: "This cluster owns the topics." },
  "failed-over": { tone: undefined, meaning: "This cluster owns the topics." },
};
const noteTones: Record<MirrorNoteRow["level"], Tone | undefined> = {
  problem: "bad",
  warning: "warn",
  info: undefined,
};

function Phase({ phase, isPaused, hasEnded }: MirrorRow) {
  return (
    <>
      <Badge tone={phases[phase].tone}>{phase}</Badge> {isPaused && !hasEnded && <Badge tone="warn">paused</Badge>}
    </>
  );
}

function Stopped({ stoppedPartitions }: MirrorLag) {
  return stoppedPartitions > 0 ? <Badge tone="bad">{count(stoppedPartitions)} stopped</Badge> : null;
}

/** Marks a mirror that a health check finds degraded, unless the badge for stopped partitions already shows that. */
function DegradedBadge({ findings, stoppedPartitions }: MirrorRow) {
  const failure = findings.find(({ isDegraded }) => isDegraded);
  return failure && stoppedPartitions === 0 ? <Badge tone="bad">degraded</Badge> : null;
}

/** The percentage is rounded down, so that 100 % means that nothing is missing. */
function Progress({ copiedShare, hasCaughtUp }: MirroredTopicRow) {
  if (copiedShare === null) return <>{hasCaughtUp ? "caught up" : UNKNOWN}</>;
  return (
    <span class="meter">
      <progress value={copiedShare} class="accent" aria-hidden />
      {Math.floor(100 * copiedShare)} %
    </span>
  );
}

const lagColumns: Column<MirrorLag>[] = [
  { title: "Lag", look: "number", cell: ({ lagSeconds }) => seconds(lagSeconds) },
  { title: "Lag in records", look: "number", cell: ({ lagRecords }) => count(lagRecords) },
];

const mirrorColumns: Column<MirrorRow>[] = [
  { title: "Mirror", look: "long", cell: ({ name }) => <Link to={["mirrors", name]} /> },
  {
    title: "Phase",
    cell: (row) => (
      <>
        <Phase {...row} /> <Stopped {...row} /> <DegradedBadge {...row} />
      </>
    ),
  },
  { title: "Source", look: "long mono", cell: ({ bootstrap }) => bootstrap.join(", ") },
  { title: "Topics", look: "number", cell: ({ topics }) => count(topics) },
  { title: "Rate", look: "number", cell: (row) => byteRate(row.hasEnded ? null : row.bytesPerSecond) },
  ...lagColumns,
];

const topicColumns: Column<MirroredTopicRow>[] = [
  { title: "Topic", look: "long", cell: ({ name }) => <Link to={["topics", name]} /> },
  {
    title: "State",
    cell: (row) => (
      <>
        <Badge>{row.state}</Badge> <Stopped {...row} />
      </>
    ),
  },
  { title: "Copied", cell: (row) => <Progress {...row} /> },
  { title: "Partitions", look: "number", cell: ({ partitions }) => count(partitions) },
  ...lagColumns,
];

const failureColumns: Column<MirrorFailureRow>[] = [
  {
    title: "Partition",
    cell: ({ topic, partition }) => <a href={href(["topics", topic, "partitions"])}>{`${topic}-${partition}`}</a>,
  },
  {
    title: "State",
    cell: ({ stopKind }) => (
      <Badge tone={stopKind ? "bad" : "warn"}>{stopKind ? `stopped: ${stopKind}` : "retrying"}</Badge>
    ),
  },
  { title: "Cause", look: "long", cell: ({ message }) => message },
];

const groupColumns: Column<MirroredGroupRow>[] = [
  { title: "Group", look: "long", cell: ({ groupId }) => <Link to={["groups", groupId]} /> },
  { title: "State", cell: ({ state }) => <Badge tone={state === "moved" ? "good" : undefined}>{state}</Badge> },
  { title: "Meaning", look: "long", cell: ({ state }) => mirroredGroupMeanings[state] },
];

const noteColumns: Column<MirrorNoteRow>[] = [
  { title: "Level", cell: ({ level }) => <Badge tone={noteTones[level]}>{level}</Badge> },
  { title: "About", cell: ({ kind }) => kind },
  { title: "Note", look: "long", cell: ({ message }) => message },
];

export function MirrorsPage() {
  return (
    <>
      <Heading title="Mirrors" note="A mirror copies another Kafka or Moldau cluster, with the same offsets." />
      <List
        name="mirrors"
        params={{}}
        columns={mirrorColumns}
        keyOf={({ name }) => name}
        empty={
          <>
            There are no mirrors. <code>moldau mirror create</code> starts one.
          </>
        }
      />
    </>
  );
}

export function MirrorPage({ mirror, tab }: { mirror: string; tab: string | undefined }) {
  const loaded = useRead("mirror", { mirror });
  return (
    <>
      <Heading above="Mirrors" title={mirror} note={loaded.data && descriptionOf(loaded.data)} />
      <Await loaded={loaded}>{(found) => <Details mirror={found} tab={tab} />}</Await>
    </>
  );
}

function descriptionOf({ phase, isFailback, bootstrap, sourceClusterId }: Mirror): string {
  const source = `${isFailback ? "Failback from" : "Source:"} ${bootstrap.join(", ")} (cluster ${sourceClusterId}).`;
  return visible(`${source} ${phases[phase].meaning}`);
}

function Details({ mirror, tab }: { mirror: Mirror; tab: string | undefined }) {
  const { name, endedMs, bytesPerSecondMax, findings, declineReasons } = mirror;
  const params = { mirror: name };
  const figures =
    endedMs === null
      ? {
          Lag: seconds(mirror.lagSeconds),
          "Lag in records": count(mirror.lagRecords),
          Rate: byteRate(mirror.bytesPerSecond),
          ...(bytesPerSecondMax !== null && { "Rate limit": byteRate(bytesPerSecondMax) }),
        }
      : { Since: time(endedMs).slice(0, 19) };
  return (
    <>
      <Facts
        of={{ Phase: <Phase {...mirror} />, ...figures, Topics: count(mirror.topics), Notes: count(mirror.notes) }}
      />
      {findings.map(({ isDegraded, message }) => (
        <p class={`notice ${isDegraded ? "bad" : "warn"}`}>{withPeriod(visible(message))}</p>
      ))}
      {declineReasons.length > 0 && (
        <p class="notice warn">The latest promotion was declined. {visible(declineReasons.join(" "))}</p>
      )}
      <Tabs
        base={["mirrors", name]}
        current={tab}
        of={{
          Topics: (
            <List
              name="mirror-topics"
              noun="topics"
              params={params}
              columns={topicColumns}
              keyOf={(row) => row.name}
              empty="The mirror has no topics."
            />
          ),
          Failures: (
            <List
              name="mirror-failures"
              noun="partitions"
              params={params}
              columns={failureColumns}
              empty="No partition has stopped or is being retried."
            />
          ),
          Groups: (
            <List
              name="mirror-groups"
              noun="groups"
              params={params}
              columns={groupColumns}
              empty="The mirror has no groups."
            />
          ),
          Notes: (
            <List name="mirror-notes" noun="notes" params={params} columns={noteColumns} empty="There are no notes." />
          ),
        }}
      />
    </>
  );
}
