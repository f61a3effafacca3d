import { isFollowing, type MetadataImage, MIRROR_TASKS, mirrorNotesOf, mirrorsOf } from "@moldau/metadata";

type GaugeReading = [labels: string[], value: number];

/** The notes that make the health check of mirrors fail, counted by mirror and kind. */
export function mirrorProblemReadings(image: Pick<MetadataImage, "configs">): GaugeReading[] {
  return [...mirrorsOf(image).values()].flatMap((mirror): GaugeReading[] => {
    const { name, isPaused } = mirror;
    const notes = MIRROR_TASKS.flatMap((task) => mirrorNotesOf(image, name, task));
    if (!isFollowing(mirror)) {
      // A note without a topic reports that the source could not be checked.
      const writes = notes.filter(({ kind, subject }) => kind === "write" && subject !== "");
      return writes.length > 0 ? [[[name, "late-write"], writes.length]] : [];
    }
    const problems = isPaused ? [] : notes.filter(({ level }) => level === "problem");
    return [...Map.groupBy(problems, ({ kind }) => kind)].map(([kind, { length }]) => [[name, kind], length]);
  });
}
