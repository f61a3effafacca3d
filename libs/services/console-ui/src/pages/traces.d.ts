export declare function TracesPage(): import("preact").JSX.Element;
export declare function TracePage({ id }: {
    id: string;
}): import("preact").JSX.Element;
