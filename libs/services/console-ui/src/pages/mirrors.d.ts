export declare function MirrorsPage(): import("preact").JSX.Element;
export declare function MirrorPage({ mirror, tab }: {
    mirror: string;
    tab: string | undefined;
}): import("preact").JSX.Element;
