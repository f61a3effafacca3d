export declare function AccessPage({ tab }: {
    tab: string | undefined;
}): import("preact").JSX.Element;
