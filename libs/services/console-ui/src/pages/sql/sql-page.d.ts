export declare function SqlPage({ tab }: {
    tab: string | undefined;
}): import("preact").JSX.Element;
