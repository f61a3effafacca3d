import { type MetadataImage, mirrorsOf, topicsOfMirror } from "@moldau/metadata";
import type { Transition } from "./mirror-plan";

/** The transitions that a mirror has made, as far as an image shows them. `before` is the image that preceded it. */
export function transitionsOf(
  name: string,
  { before, image }: Record<"before" | "image", MetadataImage>,
): Transition[] {
  const mirror = mirrorsOf(image).get(name);
  if (mirror === undefined) return [];
  const all = topicsOfMirror(image, name);
  const topics = all.filter(({ mirrored }) => mirrored.savedFrom === undefined);
  const hasEnded = mirror.phase === "promoted" || mirror.phase === "failed-over";
  const has = (state: string) => topics.some(({ mirrored }) => mirrored.state === state);
  const reached: Record<Transition, boolean> = {
    create: true,
    cutover: mirror.phase === "forwarding",
    checking: mirror.promotion?.state === "checking",
    draining: mirror.phase === "draining",
    "take-over": hasEnded,
    sealing: hasEnded && has("sealing"),
    owned: hasEnded && has("owned"),
    freeze: has("saving"),
    save: topics.length < all.length,
    recreate: topics.some(({ topic }) => (before.topicsByName.get(topic.name) ?? topic).id !== topic.id),
  };
  return (Object.keys(reached) as Transition[]).filter((transition) => reached[transition]);
}
