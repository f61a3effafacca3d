import type { MirrorNote } from "@moldau/extensions";
import { applyRecords, emptyImage, type Mirror, mirrorNotesRecords, mirrorRecord } from "@moldau/metadata";
import { mirrorProblemReadings } from "./mirror-problems";

const note = (level: MirrorNote["level"], kind: MirrorNote["kind"]) => ({ level, kind, subject: "", message: "" });
const notes = [note("problem", "source"), note("warning", "write"), { ...note("warning", "write"), subject: "orders" }];

it.each<[Partial<Mirror>, unknown[]]>([
  [{ phase: "mirroring" }, [[["old", "source"], 1]]],
  [{ phase: "mirroring", isPaused: true }, []],
  [{ phase: "failed-over" }, [[["old", "late-write"], 1]]],
])("counts the notes that need an administrator in %j", (mirror, readings) => {
  const empty = emptyImage();
  const records = [
    mirrorRecord("old", { name: "old", ...mirror } as Mirror),
    ...mirrorNotesRecords(empty, { name: "old", task: "source", notes }),
  ];
  expect(mirrorProblemReadings(applyRecords(empty, records, empty).image)).toEqual(readings);
});
