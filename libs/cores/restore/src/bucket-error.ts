/**
 * The bucket's contents prevent the cluster from using it, and retrying cannot help. The message names the cause and the remedy.
 * A process that cannot start for this reason exits with status 2.
 */
export class BucketError extends Error {
  override readonly name = "BucketError";
}
