// Takes the place of the state store's directory, whose file I/O cannot run in virtual time. Overlays, commits and the decision when to
// write are the real ones, so a killed instance leaves what its last write has left. The files have crash tests of their own.
import { randomUUID } from "node:crypto";
import { tmpdir } from "node:os";
import type {
  StateDirectory,
  StateDirectoryOptions,
} from "../../../../libs/streams/state-store/src/directory/state-directory";
import type { TaskFiles } from "../../../../libs/streams/state-store/src/directory/task-files";
import { OpenTaskState } from "../../../../libs/streams/state-store/src/directory/task-state";
import type { ChangelogOffsets } from "../../../../libs/streams/state-store/src/offsets";
import { MemoryStore } from "../../../../libs/streams/state-store/src/stores/memory-store";

interface StoredTask {
  readonly stores: Map<string, Map<string, Uint8Array>>;
  offsets: ChangelogOffsets;
}

/** The contents of a state directory. `structuredClone` copies them. */
export interface Files {
  processId?: string;
  inputs?: object | undefined;
  readonly tasks: Map<string, StoredTask>;
}

const mounted = new Map<string, Files>();
const opened: OpenTaskState[] = [];

/** Returns the `stateDir` under which an instance finds the files. */
export function mount(files: Files): string {
  const path = `memory-${mounted.size}`;
  mounted.set(path, files);
  return path;
}

/** The state store counts the open tasks of the process, including those of instances that were killed. */
export async function unmountAll(): Promise<void> {
  mounted.clear();
  await Promise.all(opened.splice(0).map((state) => state.close()));
}

function filesOf(task: StoredTask): TaskFiles {
  const tables = new Map<string, MemoryStore>();
  const files: Pick<TaskFiles, "offsets" | "store" | "write" | "deleteFirst" | "clear" | "close"> = {
    offsets: task.offsets,
    store(name) {
      const table = new MemoryStore();
      if (!task.stores.has(name)) task.stores.set(name, new Map());
      for (const [key, value] of task.stores.get(name)!) table.put(key, value);
      tables.set(name, table);
      return table;
    },
    write(changes, offsets) {
      for (const [name, entries] of changes) {
        const table = tables.get(name)!;
        for (const [key, value] of entries) {
          if (value) table.put(key, new Uint8Array(value));
          else table.delete(key);
        }
        task.stores.set(name, new Map(table.range({})));
      }
      files.offsets = task.offsets = offsets;
    },
    deleteFirst(name, range, countMax) {
      const keys = Array.from(tables.get(name)!.range(range), ([key]) => key);
      files.write(new Map([[name, keys.slice(0, countMax).map((key) => [key, null] as const)]]), task.offsets);
      return { from: range.from, to: keys[countMax] ?? range.to };
    },
    clear(name) {
      const deletions = [...task.stores.get(name)!.keys()].map((key) => [key, null] as const);
      files.write(new Map([[name, deletions]]), new Map([...task.offsets].filter(([store]) => store !== name)));
    },
    close: () => Promise.resolve(),
  };
  return files as TaskFiles;
}

export function openStateDirectory(options: StateDirectoryOptions): Promise<StateDirectory> {
  const files = mounted.get(options.path)!;
  const open = new Map<string, OpenTaskState>();
  return Promise.resolve({
    path: tmpdir(),
    processId: (files.processId ??= randomUUID()),
    tasks: () =>
      Promise.resolve(new Map([...files.tasks].map(([id, { offsets }]) => [id, open.get(id)?.offsets() ?? offsets]))),
    openTask(taskId, stores) {
      if (!files.tasks.has(taskId)) files.tasks.set(taskId, { stores: new Map(), offsets: new Map() });
      const onClosed = (): void => void open.delete(taskId);
      const state =
        options.storage === "memory" || stores.length === 0
          ? new OpenTaskState({ inMemory: stores, onDisk: [] }, undefined, onClosed)
          : new OpenTaskState({ inMemory: [], onDisk: stores }, filesOf(files.tasks.get(taskId)!), onClosed);
      open.set(taskId, state);
      opened.push(state);
      return Promise.resolve(state);
    },
    removeTask: (taskId) => Promise.resolve(void files.tasks.delete(taskId)),
    // All stores of the model have a changelog, from which renumbered tasks restore them.
    relocate: () => Promise.resolve(),
    readInputs: () => Promise.resolve(structuredClone(files.inputs)),
    writeInputs: (notes) => Promise.resolve(void (files.inputs = structuredClone(notes))),
    close: async () => void (await Promise.all([...open.values()].map((state) => state.close()))),
  });
}

/** @public The state store's index exports it. */
export function removeStateDirectory({ path }: StateDirectoryOptions): Promise<void> {
  return Promise.resolve(void mounted.delete(path));
}
