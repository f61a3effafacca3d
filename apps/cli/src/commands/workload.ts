// `moldau workload`. Services, queries, connectors, streams applications and queues each declare a workload record in the
// cluster's metadata, with their groups and topics. Its `target` is the state that it is expected to be in. An incident is a
// problem, such as lost input, that stays in the record and is reported until it is resolved or acknowledged.
import { CliError, examples, fields, plural, printable, type Session, tableText, usageError } from "@moldau/admin-kit";
import {
  openIncidentsOf,
  repairOf,
  WORKLOAD_TITLES,
  type WorkloadChange,
  type WorkloadRecord,
} from "@moldau/extensions";
import { type Command, Option } from "commander";

interface Choice {
  kind?: WorkloadRecord["kind"];
  service?: string;
}

const withFilters = (command: Command): Command =>
  command
    .addOption(new Option("--kind <kind>", "only workloads of this kind").choices(Object.keys(WORKLOAD_TITLES)))
    .option("--service <group>", "only the queries or connectors of the service with this group id");
const withName = (command: Command): Command =>
  withFilters(command.argument("<workload>", "its name in moldau workload list"));

export function workloadCommands(program: Command, session: Session): void {
  const parent = program
    .command("workload")
    .description("services, queries, connectors, streams applications and queues, and their incidents")
    .addHelpText("after", examples([["moldau workload list", "all workloads, with their open incidents"]]));
  withFilters(parent.command("list"))
    .description("list the workloads that have declared themselves")
    .addHelpText("after", examples([["moldau workload list --kind connector", "only connectors"]]))
    .action((choice: Choice) => list(session, choice));
  withName(parent.command("describe"))
    .description("show the groups, topics and incidents of a workload")
    .addHelpText("after", examples([["moldau workload describe shop", "each incident with its repair"]]))
    .action(async (name: string, choice: Choice) => {
      const data = await choose(session, name, choice);
      await session.print({ data, text: () => textOf(data) });
    });
  withName(parent.command("acknowledge"))
    .description("accept the damage of open incidents, so that they are no longer reported")
    .option("--incident <key>", "only this incident")
    .addHelpText(
      "after",
      examples([["moldau workload acknowledge shop --incident stale-rows:public.orders", "one of its incidents"]]),
    )
    .action((name: string, choice: Choice) => acknowledge(session, name, choice));
  withName(parent.command("retire"))
    .description("stop expecting a workload to run, until it is started again; its topics and groups stay")
    .addHelpText(
      "after",
      examples([["moldau workload retire dev-connect", "a Connect cluster that is gone, with its connectors"]]),
    )
    .action(async (name: string, choice: Choice) => {
      const workload = await choose(session, name, choice);
      await change(session, { action: "retire", workload });
      const text = () => `retired ${titleOf(workload)}; if it is still running, it declares itself again`;
      await session.print({ data: { kind: workload.kind, name, retired: true }, text });
    });
}

async function list(session: Session, choice: Choice): Promise<void> {
  const data = await read(session, choice);
  const rows = data.map((each) => [
    each.kind,
    each.name,
    each.service,
    each.target,
    each.owner,
    openIncidentsOf(each).length,
  ]);
  await session.print({
    data,
    text: () => tableText(["KIND", "NAME", "SERVICE", "TARGET", "OWNER", "INCIDENTS"], rows),
  });
}

async function acknowledge(session: Session, name: string, choice: Choice & { incident?: string }): Promise<void> {
  const workload = await choose(session, name, choice);
  const { incident: key } = choice;
  if (key !== undefined && !workload.incidents.some((each) => each.key === key))
    throw new CliError(`${titleOf(workload)} has no incident ${key}; moldau workload describe lists its incidents`);
  const data = openIncidentsOf(workload).filter((each) => (key ?? each.key) === each.key);
  await change(session, { action: "acknowledge", workload, key });
  await session.print({ data, text: () => `acknowledged ${plural(data.length, "incident")} of ${titleOf(workload)}` });
}

async function read(session: Session, { kind, service }: Choice): Promise<WorkloadRecord[]> {
  const described = await session.withAdmin((admin) => admin.describeWorkloads());
  if (described === undefined) throw unsupported();
  return described.workloads
    .filter((each) => (kind ?? each.kind) === each.kind && (service ?? each.service) === each.service)
    .sort((a, b) => (`${a.kind} ${a.name}` < `${b.kind} ${b.name}` ? -1 : 1));
}

async function choose(session: Session, name: string, choice: Choice): Promise<WorkloadRecord> {
  const [found, ...others] = (await read(session, choice)).filter((each) => each.name === name);
  if (found === undefined) throw new CliError(`there is no workload ${name}; moldau workload list shows their names`);
  if (others.length > 0) throw usageError(`several workloads are named ${name}; choose one with --kind or --service`);
  return found;
}

async function change(session: Session, change: WorkloadChange): Promise<void> {
  if (!(await session.withAdmin((admin) => admin.changeWorkload(change)))) throw unsupported();
}

function unsupported(): CliError {
  return new CliError("this cluster stores no workloads, because it is Apache Kafka");
}

function titleOf({ kind, name }: WorkloadRecord): string {
  return printable(`${WORKLOAD_TITLES[kind]} ${name}`);
}

function textOf(record: WorkloadRecord): string {
  const block = (values: Record<string, string | string[] | undefined>) =>
    fields(Object.entries(values).map(([label, value]) => [label, [value ?? []].flat().join(", ") || "-"]));
  const summary = block({
    Workload: titleOf(record),
    Service: record.service,
    Owner: record.owner,
    Target: record.target,
    Groups: record.groups,
    Inputs: record.inputs,
    Outputs: record.outputs,
    "State topics": record.stateTopics,
    ...(record.isPartial && { Note: "it may use further topics" }),
  });
  const incidents = record.incidents.map((incident) =>
    block({
      Incident: `${incident.key} (${incident.isAcknowledged ? "acknowledged" : "open"})`,
      Time: new Date(incident.atMs).toISOString(),
      Problem: incident.message,
      Repair: repairOf(record, incident),
    }),
  );
  return [summary, ...incidents].join("\n\n");
}
