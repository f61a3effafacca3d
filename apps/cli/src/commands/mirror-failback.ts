/**
 * `moldau mirror failback` returns the work to a former primary cluster (this one), after its standby has taken over. A mirror
 * copies another cluster's topics, and has ended once its own cluster owns them, by a promotion or a failover. During a cut-over,
 * a mirror forwards local writes to its source.
 *
 * Each step follows from the mirrors of both clusters, so the command can be repeated:
 *
 * 1. This cluster gets a reverse mirror, which moves the records that the standby lacks to separate topics, and catches up.
 * 2. The standby stops its connectors and queries.
 * 3. The reverse mirror is promoted. If that is declined, the standby continues its work, and a cut-over begins.
 * 4. The standby follows this cluster again, and the reverse mirror is deleted.
 */
import {
  CliError,
  examples,
  parseDuration,
  printable,
  readSourceLogin,
  type Session,
  usageError,
} from "@moldau/admin-kit";
import type { Admin } from "@moldau/client";
import type { MirrorSource, MirrorStatus } from "@moldau/extensions";
import { hasEnded } from "@moldau/inspect";
import type { Command } from "commander";
import { sourceOf } from "../mirrors/mirror-options";
import { confirm, describeMirror, requestMirror, withMirrorAdmin } from "../mirrors/requests";
import { isSetAsideHere, setAsideText } from "../mirrors/set-aside-text";
import { namesText, paragraphs } from "../mirrors/words";
import { untilCaughtUp } from "./mirror-status";
import { assertOwned, runPromotion, untilOwned, warnAboutDifferences } from "./mirror-takeover";

interface Flags {
  source?: string;
  sourceConfig?: string;
  quietPeriod?: number;
  yes?: boolean;
}

interface Failback {
  readonly session: Session;
  readonly flags: Flags;
  readonly source: MirrorSource;
  /** The former primary, which takes its topics back. */
  readonly here: Admin;
  readonly standby: Admin;
}

/** The services of the standby notice the request within 5 seconds, and then finish their batches. */
const SERVICE_STOP_MS = 60_000;
const POLL_MS = 500;
const UNFINISHED = "the failback is unfinished, and connectors and queries may be stopped; repeat this command";

export function mirrorFailback(parent: Command, session: Session): void {
  parent
    .command("failback")
    .description("take the topics, connectors and queries back from the standby, which then follows this cluster again")
    .argument("[mirror]", "the name of the mirror at the standby; default: its only mirror of this cluster")
    .option("--source <host:port,...>", "bootstrap servers of the standby, which this command and the gateways reach")
    .option("--source-config <file>", "client.properties of a user with Alter on the standby")
    .option("--quiet-period <duration>", "how long the standby must have had no direct write; default: 10s", (text) =>
      Math.round(parseDuration("--quiet-period", text)),
    )
    .option("-y, --yes", "do not ask for confirmation")
    .addHelpText(
      "after",
      examples([["moldau mirror failback --bootstrap a:9092 --source b:9092 --yes", "b has taken over from a"]]),
    )
    .action(async (name: string | undefined, flags: Flags) => {
      const source = await sourceOf(session, flags);
      const { terminal } = session;
      const login = await readSourceLogin({ configFile: flags.sourceConfig, env: terminal.env });
      await withMirrorAdmin(session, async (here) => {
        const [client, own] = await Promise.all([terminal.client(), session.clientOptions()]);
        const standby = client.createAdmin({ ...own, ...login, bootstrap: source.bootstrap });
        await failBack({ session, flags, source, here, standby }, name).finally(() => standby.close());
      });
    });
}

async function failBack(run: Failback, wanted: string | undefined): Promise<void> {
  const { session, here, standby } = run;
  const { former, reverse } = await findMirrors(run, wanted);
  if (!hasEnded(former) && reverse === undefined)
    return session.print({
      data: { mirror: former, setAside: [] },
      text: () => `mirror ${former.name} of the standby follows this cluster; there is nothing to take back`,
    });
  // A mirror that an earlier failback has left would make the standby give up records that only it has.
  if (hasEnded(former) && reverse && hasEnded(reverse) && !former.isHandingBack)
    throw new CliError(
      `both clusters have taken over from each other. If this one did so last, run moldau mirror standby ${former.name} at the standby; otherwise run moldau mirror delete ${reverse.name} here. Then repeat this command`,
    );
  await confirm(
    session,
    run.flags,
    "This cluster will follow the standby, and then take over from it. Records that only this cluster has move to TOPIC.unmirrored-N. Continue?",
  );
  const interrupted = session.terminal.interrupted();
  const name = reverse?.name ?? (await createReverse(run, former));
  if (hasEnded(former)) {
    if (!(await takeBack(run, { former, name, interrupted }))) return reportInterruption(session);
    await step(session, `making mirror ${former.name} of the standby follow this cluster`);
    await requestMirror(standby, { action: "standby", name: former.name });
  }
  const mirror = await untilCaughtUp(session, standby, { name: former.name, interrupted });
  if (mirror === undefined) return reportInterruption(session);
  const { topics } = await describeMirror(here, name);
  const setAside = topics.filter(isSetAsideHere).map((topic) => topic.name);
  const workloads = (await here.describeWorkloads())?.workloads ?? [];
  await here.mirror({ action: "delete", name, deletesTopics: false });
  await session.print({
    data: { mirror, setAside },
    text: () =>
      paragraphs(
        `this cluster has taken its topics back, and mirror ${former.name} of the standby follows it again`,
        setAsideText(topics, workloads),
      ),
  });
}

/** `former` is the standby's mirror of this cluster. `reverse` is this cluster's mirror of the standby, if it exists already. */
async function findMirrors({ here, standby }: Failback, wanted: string | undefined) {
  const [own, other] = await Promise.all([here.describeCluster(), standby.describeCluster()]);
  if (own.clusterId === other.clusterId)
    throw usageError("--source is this cluster; connect to the former primary, and give the standby as --source");
  const candidates = (await standby.mirror({ action: "describe" })).mirrors.filter(
    ({ sourceClusterId, name }) => sourceClusterId === own.clusterId && name === (wanted ?? name),
  );
  const [former] = candidates;
  if (former === undefined)
    throw new CliError(
      `the source has no mirror ${wanted === undefined ? "" : `${wanted} `}of this cluster; a failback needs the mirror that took the topics over`,
    );
  if (candidates.length > 1)
    throw usageError(`name one of the standby's mirrors: ${namesText(candidates.map(({ name }) => name))}`);
  const reverses = (await here.mirror({ action: "describe" })).mirrors.filter(
    ({ isFailback, sourceClusterId }) => isFailback && sourceClusterId === other.clusterId,
  );
  // A reverse mirror that was created by hand counts too, unless it may belong to another mirror of the standby.
  const isItsReverse = ({ name }: MirrorStatus) => name === reverseNameOf(former) || wanted === undefined;
  return { former, reverse: reverses.find(isItsReverse) };
}

function reverseNameOf({ name }: MirrorStatus): string {
  return `${name.slice(0, 90)}-failback`;
}

/** Creates the reverse mirror, and returns its name. For a standby of the whole cluster, the cluster chooses the topics itself. */
async function createReverse({ session, here, source }: Failback, former: MirrorStatus): Promise<string> {
  const { topics, excludedTopics, groups, excludedGroups, copiesAcls, schemaTopic } = former.options;
  const selection = topics.includes("*") && topics.includes("_moldau-*") ? {} : { topics };
  const options = { ...selection, excludedTopics, groups, excludedGroups, copiesAcls, schemaTopic };
  const name = reverseNameOf(former);
  await step(session, `creating mirror ${name}`);
  await requestMirror(here, { action: "create", name, source, options, isFailback: true });
  return name;
}

/** Stops the standby's services, and promotes the reverse mirror. Returns false if the user has interrupted the wait. */
async function takeBack(
  run: Failback,
  { former, name, interrupted }: { former: MirrorStatus; name: string; interrupted: AbortSignal },
): Promise<boolean> {
  const { session, flags, here, standby } = run;
  await step(session, "waiting until this cluster has caught up");
  const before = await untilCaughtUp(session, here, { name, interrupted });
  if (before === undefined) return false;
  if (!hasEnded(before)) {
    await warnAboutDifferences(session, before);
    await step(session, "stopping the connectors and queries of the standby");
    await requestMirror(standby, { action: "hand-back", name: former.name });
    await untilServicesStop(run, former, interrupted);
    if (interrupted.aborted) return false;
    const after = await runPromotion(session, here, { before, flags, interrupted }).catch(async (error: unknown) => {
      await step(session, UNFINISHED);
      throw error;
    });
    if (after === undefined) return false;
    if (!hasEnded(after)) return leaveWorkAtStandby(run, former, after);
  }
  const owned = await untilOwned(session, here, { name, interrupted });
  if (owned) assertOwned(session, owned.topics);
  return owned !== undefined;
}

/** Waits until the standby's Connect and SQL services have stopped. A timeout is no error: the promotion then reports the service. */
async function untilServicesStop(
  { session: { terminal }, standby }: Failback,
  former: MirrorStatus,
  interrupted: AbortSignal,
): Promise<void> {
  const topics = new Set(former.topics.map(({ name }) => name));
  const services = ((await standby.describeWorkloads())?.workloads ?? [])
    .filter(
      ({ kind, stateTopics }) => (kind === "connect" || kind === "sql") && stateTopics.some((each) => topics.has(each)),
    )
    .map(({ name }) => name);
  const endMs = terminal.nowMs() + SERVICE_STOP_MS;
  while (services.length > 0 && terminal.nowMs() < endMs && !interrupted.aborted) {
    const groups = await standby.listGroups();
    if (!groups.some(({ groupId, state }) => services.includes(groupId) && state !== "Empty" && state !== "Dead"))
      return;
    await terminal.sleep(POLL_MS, interrupted);
  }
}

/**
 * Handles a declined promotion. Applications still use the standby, so it resumes, and a cut-over lets them move here one at a
 * time.
 */
async function leaveWorkAtStandby(
  { session, here, standby }: Failback,
  former: MirrorStatus,
  reverse: MirrorStatus,
): Promise<never> {
  await requestMirror(standby, { action: "resume", name: former.name });
  await session.print({ data: reverse, text: () => reverse.promotion!.reasons.map(printable).join("\n") });
  await requestMirror(here, { action: "cutover", name: reverse.name });
  throw new CliError(
    "the standby continues for now, and this cluster forwards writes to it; point the applications at this cluster, and repeat this command",
  );
}

function step({ terminal }: Session, text: string): Promise<unknown> {
  return terminal.notes.write(`${text}\n`);
}

async function reportInterruption(session: Session): Promise<void> {
  session.exitCode = 130;
  await step(session, UNFINISHED);
}
