export declare function ConnectorPage({ name, tab }: {
    name: string;
    tab: string | undefined;
}): import("preact").JSX.Element;
