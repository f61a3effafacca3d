/** The contents of a file of Moldau's metadata log. The controller role defines the format and provides the reader. */
export type QuorumFile =
  | {
      readonly kind: "entries";
      readonly entries: readonly {
        readonly entry: {
          readonly index: number;
          readonly term: number;
          readonly type: string;
          readonly payload: Uint8Array;
        };
        readonly position: number;
        readonly sizeBytes: number;
      }[];
      readonly tornBytes: number;
    }
  | {
      readonly kind: "snapshot";
      readonly offset: number;
      readonly epoch: number;
      readonly voters: readonly { readonly id: number; readonly directoryId: string }[];
      readonly payload: Uint8Array;
    };

/** Reads a file of Moldau's metadata log. Returns undefined for a `.checkpoint` file of Kafka. */
export type ReadQuorumFile = (path: string) => QuorumFile | undefined;
