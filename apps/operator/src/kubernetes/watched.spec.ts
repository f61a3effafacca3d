import type { KubeObject } from "../core/objects";
import { ApiError, type Collection, type WatchEvent } from "./api";
import { Watched, type WatchOptions } from "./watched";

const pod = (name: string, resourceVersion: string): KubeObject => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, namespace: "a", uid: name, resourceVersion, creationTimestamp: "" },
});

it("continues an ended watch, fails while it cannot list, and then reports what it has missed", async () => {
  const snapshot = jest
    .fn()
    .mockResolvedValueOnce({ items: [pod("x", "1")], version: "1" })
    .mockImplementationOnce(() => {
      const error = new ApiError(403, "forbidden");
      setImmediate(() => void watched.in("a").catch((seen: Error) => changes.push(seen.message)));
      return Promise.reject(error);
    })
    .mockResolvedValue({ items: [pod("y", "2"), pod("z", "9")], version: "9" });
  const versions: string[] = [];
  const changes: string[] = [];
  let finish: () => void;
  async function* watch(_: Collection, version: string): AsyncGenerator<WatchEvent<KubeObject>> {
    versions.push(version);
    if (version === "3") throw new ApiError(410, "too old");
    if (version === "9") return finish();
    yield { type: "ADDED", object: pod("y", "2") };
    yield { type: "BOOKMARK", object: pod("", "3") };
  }
  const watched = new Watched<KubeObject>({
    api: { snapshot, watch } as WatchOptions<KubeObject>["api"],
    collection: () => ({ apiVersion: "v1", kind: "Pod" }),
    onChange: ({ before, after }) => changes.push(after ? `+${after.metadata.name}` : `-${before!.metadata.name}`),
  });
  await new Promise<void>((resolve) => (finish = resolve));
  watched.stop();
  expect(versions).toEqual(["1", "3", "9"]);
  expect(changes).toEqual(["+x", "+y", "forbidden", "-x", "+z"]);
  expect([...(await watched.in("a")).keys()]).toEqual(["y", "z"]);
});
