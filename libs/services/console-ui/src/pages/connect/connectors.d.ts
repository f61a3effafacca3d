/** A new connector has no path of its own, because any word could be the name of a connector. */
export declare function ConnectorsSection({ name, tab }: {
    name: string | undefined;
    tab: string | undefined;
}): import("preact").JSX.Element;
