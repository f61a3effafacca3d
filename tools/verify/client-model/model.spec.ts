import { type Delivery, GroupModel } from "./model";

let model: GroupModel;

function deliver(id: number, more: Partial<Delivery> = {}, atMs = 0): void {
  model.onDelivered({ id, key: "k", timestampMs: 1, partition: 0, offset: id, ...more }, { member: 1, atMs });
}
const deliverAll = (...ids: number[]) => ids.forEach((id) => deliver(id));
const deleteFirst = () => model.onDeleted({ partition: 0, offset: 1 }, { hasOffset: true });
const report = (nextOffset: number) => model.onGapReported({ partition: 0, offset: 0, nextOffset });

it.each<[string, () => unknown, string[]]>([
  ["each record once", () => deliverAll(0, 1), []],
  ["a missing record", () => deliverAll(1), ["skipped"]],
  ["an invented record", () => deliverAll(0, 1, 9), ["invented"]],
  ["an aborted record", () => deliverAll(0, 1, 2), ["uncommitted"]],
  ["an altered record", () => [deliver(0, { timestampMs: 2 }), deliverAll(0, 1)], ["altered"]],
  ["another order", () => deliverAll(1, 0), ["reordered"]],
  ["a repeated record", () => deliverAll(0, 1, 1), ["repeated"]],
  ["a repeat after a kill", () => [deliverAll(0, 1), model.onKilled(1, 0), deliver(1)], []],
  ["two repeats after a kill", () => [deliverAll(0, 1), model.onKilled(1, 0), deliverAll(1, 1)], ["repeated"]],
  ["a repeat after another member's kill", () => [deliverAll(0, 1), model.onKilled(2, 0), deliver(1)], ["repeated"]],
  ["a repeat of a committed record", () => [deliverAll(0, 1), model.onKilled(1, 60_000), deliver(1)], ["repeated"]],
  ["a reported gap", () => [deleteFirst(), report(1), deliver(1)], []],
  ["a silent gap", () => [deleteFirst(), deliver(1)], ["unreported gap"]],
  ["a reported jump to the end", () => [deleteFirst(), report(2)], ["false alarm", "unreported gap", "skipped"]],
])("judges %s", (_, play, rules) => {
  model = new GroupModel("partition");
  for (const offset of [0, 1, 2])
    model.written.push({ key: "k", timestampMs: 1, isVisible: offset < 2, place: { partition: 0, offset } });
  play();
  expect([...model.violations, ...model.missing()].map((line) => line.split(":")[0])).toEqual(rules);
});
