import { nodeDisk, syncName } from "@moldau/disk";

export async function syncFile(path: string): Promise<void> {
  const descriptor = await nodeDisk.open(path);
  await nodeDisk.sync(descriptor).finally(() => nodeDisk.close(descriptor));
}

/** Also makes durable which files its directory has. */
export async function syncFileAndName(path: string): Promise<void> {
  await syncFile(path);
  await syncName(nodeDisk, path);
}
