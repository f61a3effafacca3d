export declare function Skew({ topic, whyNoRead }: {
    topic: string;
    whyNoRead: string | undefined;
}): import("preact").JSX.Element;
