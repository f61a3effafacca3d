/** Up to an hour, of the cluster or of one node's process. */
export declare function LoadCharts({ node }: {
    node?: number;
}): import("preact").JSX.Element;
