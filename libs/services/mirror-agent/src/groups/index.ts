import type { MirrorNote, MirrorOptions } from "@moldau/base";
import type { MirroredGroups } from "@moldau/host";
import type { LocalCluster } from "../local-cluster";
import type { Session, Task } from "../session";
import type { Source } from "../source/source";

export const followGroups = (_session: Session): Task => async () => [];
export const finishGroups = async (_session: Session, _options: { isForced: boolean }): Promise<string[]> => [];
export const createMirroredGroups = (_local: LocalCluster, _sessions: () => Promise<Session[]>): MirroredGroups => ({
  admit: async () => true,
  refresh: async () => {},
  writeBack: async () => {},
});
export const listSourceGroups = async (
  _source: Source,
  _options: MirrorOptions,
  _topics: readonly string[],
): Promise<{ groups: string[]; notes: MirrorNote[] }> => ({ groups: [], notes: [] });
