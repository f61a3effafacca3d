/** How long the oldest closed segment has waited for its upload, and the size of all that wait. */
export declare function uploadLag({ lagBytes, lagSeconds }: {
    lagBytes: number;
    lagSeconds: number;
}): string;
/** Nothing is shown for a cluster without tiered storage. */
export declare function ObjectStore(): import("preact").JSX.Element | null;
