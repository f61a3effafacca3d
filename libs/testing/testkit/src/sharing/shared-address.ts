import type { ClusterFacts } from "../control";

/** Test runners pass their environment to their workers. A name with `MOLDAU_` would be read as a configuration key. */
export const SHARED_VARIABLE = "TESTKIT_SHARED_CLUSTER";

/** The content of that variable, as JSON. */
export interface SharedAddress {
  /** The address of the HTTP API, which is that of `moldau test-cluster`. */
  readonly url: string;
  /** The value of the Authorization header, since other users of the machine can reach the port. */
  readonly authorization: string;
  readonly facts: ClusterFacts;
}
