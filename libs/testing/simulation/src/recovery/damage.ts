import type { SeededRandom } from "@moldau/base";
import { batchesOf, lastOffset } from "@moldau/record-batch";
import type { SimulatedStore } from "../tiering/simulated-store";
import type { Damage } from "./events";

/** A damaged segment. It is the only damage that may cost records. */
export interface DamagedSegment {
  readonly key: string;
  readonly harm: Damage["harm"];
  readonly baseOffset: number;
  readonly endOffset: number;
}

/** Damages the objects of a bucket. It knows their format from the manual. */
export class BucketDamage {
  /** The earlier versions of the objects that change. */
  readonly #versions = new Map<string, Buffer[]>();
  readonly #originals = new Map<string, Buffer>();

  constructor(private readonly store: SimulatedStore) {
    store.onChange = (key) => {
      const before = store.objects.get(key);
      if (before && /^(manifests\/|cluster\/owner)/.test(key))
        this.#versions.set(key, [...(this.#versions.get(key) ?? []), before.bytes]);
    };
  }

  /** An earlier manifest would list records that were deleted or abandoned on purpose, and they would be reported as lost. */
  forgetVersions(): void {
    this.#versions.clear();
  }

  putBack(key: string): void {
    this.store.set(key, this.#originals.get(key));
  }

  apply(
    damages: readonly Damage[],
    { topicId, random }: { topicId: string; random: SeededRandom },
  ): DamagedSegment | undefined {
    const { store } = this;
    const keys = this.#keysOf(topicId);
    let segment: DamagedSegment | undefined;
    for (const { object, harm } of damages) {
      const present = keys[object].filter((key) => store.objects.get(key)?.bytes.length);
      if (present.length === 0) continue;
      const key = random.pick(present);
      const stored = store.objects.get(key)!;
      const { bytes } = stored;
      this.#originals.set(key, bytes);
      const at = random.below(bytes.length - 1);
      if (harm === "lost") store.set(key, undefined);
      else if (harm === "truncated") store.set(key, bytes.subarray(0, at));
      else if (harm === "corrupt") store.set(key, Buffer.from(bytes).fill(bytes[at]! ^ 0x10, at, at + 1));
      else if (harm === "outdated") store.set(key, random.pick(this.#versions.get(key) ?? [bytes]));
      else store.objects.set(key, { ...stored, isArchived: true });
      if (object !== "log") continue;
      const batches = [...batchesOf(bytes)];
      segment = {
        key,
        harm,
        baseOffset: batches[0]!.header.baseOffset,
        endOffset: lastOffset(batches.at(-1)!.header) + 1,
      };
    }
    return segment;
  }

  /** The objects that are in use. */
  #keysOf(topicId: string): Record<Damage["object"], string[]> {
    const { objects } = this.store;
    const folder = `${Buffer.from(topicId, "base64url").toString("hex")}/0`;
    const read = (key: string) =>
      JSON.parse(String(objects.get(key)?.bytes ?? "{}").split("\n")[0]!) as Partial<
        Record<"pages" | "segments", { name: string }[]>
      >;
    const manifest = `manifests/${folder}.json`;
    const page = (read(manifest).pages ?? []).map(({ name }) => `segments/${folder}/${name}.page`);
    const segments = [...page, manifest].flatMap((key) => read(key).segments ?? []);
    const keysOf = (suffix: string) => segments.map(({ name }) => `segments/${folder}/${name}.${suffix}`);
    const state = [...objects.keys()].filter((key) => key.startsWith("cluster/state/")).slice(-1);
    return { log: keysOf("log"), index: keysOf("index"), page, manifest: [manifest], owner: ["cluster/owner"], state };
  }
}
