import { durationText } from "@moldau/base";
import type { StorageFigures } from "@moldau/inspect";
import { bytes } from "../terminal/progress";

export const STORAGE_COLUMNS = ["LOCAL", "REMOTE", "UPLOAD LAG"] as const;

/** The cells of `STORAGE_COLUMNS`. */
export function storageCells(figures: StorageFigures): [local: string, remote: string, lag: string] {
  const { localBytes, remoteBytes, uploadLagBytes, uploadLagMs } = figures;
  const lag = uploadLagBytes === 0 ? "none" : `${bytes(uploadLagBytes)} (${durationText(uploadLagMs)})`;
  return [bytes(localBytes), remoteBytes < 0 ? "unknown" : bytes(remoteBytes), lag];
}

export function storageLine(figures: StorageFigures): string {
  const [local, remote, lag] = storageCells(figures);
  return `${local} local, ${remote} remote, upload lag ${lag}`;
}
