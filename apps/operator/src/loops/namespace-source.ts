// Provides the operator with each namespace that it serves, and with the watch of the custom resources in it. With a namespace
// selector, one watch covers all namespaces. Otherwise, each namespace that the settings list has its own. `formerNamespaces`
// are those that the last upgrade has removed from the list, whose resources still get a status.
import { standingOf } from "../core/grants";
import { isTerminating, type KubeObject } from "../core/objects";
import { coreKind } from "../kubernetes/api";
import { kindFinder, NamespaceWatch } from "../kubernetes/namespace-watch";
import { Watched } from "../kubernetes/watched";
import type { Context } from "./loop";

/** Returns a namespace's object, which is undefined after its deletion, and the watch of its resources. */
type Source = (name: string) => Promise<{ object: KubeObject | undefined; watch: NamespaceWatch | undefined }>;

/** @param onChange is called with the name of a namespace that has changed, or whose resources have */
export function namespaceSource({ api, settings }: Context, onChange: (namespace: string) => void): Source {
  const { namespaceSelector, formerNamespaces = [] } = settings;
  const listed = Object.keys(settings.namespaces);

  function allNamespaces(): Source {
    const objects = namespaceObjects(undefined);
    const watch = watchOf(undefined, kindFinder(api));
    return async (name) => ({ object: (await objects.in()).get(name), watch });
  }

  /** Deleting a namespace deletes the operator's Role, but does not end an open watch. A namespace with a new uid therefore gets a new watch. */
  function listedNamespaces(): Source {
    const servedKinds = kindFinder(api);
    const objects = new Map([...listed, ...formerNamespaces].map((name) => [name, namespaceObjects(name)]));
    const watches = new Map<string, { uid: string; watch: NamespaceWatch }>();
    return async (name) => {
      const object = (await objects.get(name)!.in()).get(name);
      const uid = object && !isTerminating(object) ? object.metadata.uid : undefined;
      if (watches.get(name)?.uid !== uid) {
        watches.get(name)?.watch.stop();
        if (uid) watches.set(name, { uid, watch: watchOf(name, servedKinds) });
        else watches.delete(name);
      }
      return { object, watch: watches.get(name)?.watch };
    };
  }

  function namespaceObjects(name: string | undefined): Watched<KubeObject> {
    return new Watched({
      api,
      collection: () => ({ ...coreKind("Namespace"), name }),
      onChange({ before, after }) {
        const object = (after ?? before)!;
        const isConcerned = (each?: KubeObject) =>
          each && standingOf(each.metadata.name, each, settings).state !== "ignored";
        const isListed = name !== undefined;
        // Every deletion counts, because a namespace may have lost its labels before it.
        const isDeleted = !after;
        if (isListed || isDeleted || isConcerned(before) || isConcerned(after)) onChange(object.metadata.name);
      },
    });
  }

  function watchOf(namespace: string | undefined, servedKinds: ReturnType<typeof kindFinder>): NamespaceWatch {
    const watchesSecrets = settings.watchSecrets === true && (namespace === undefined || listed.includes(namespace));
    return new NamespaceWatch({ api, settings, servedKinds, namespace, watchesSecrets, onChange });
  }

  return namespaceSelector ? allNamespaces() : listedNamespaces();
}
