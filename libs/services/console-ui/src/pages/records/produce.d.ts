/** `from` is PARTITION-OFFSET of the record to start from, or `new`. */
export declare function ProduceDialog({ topic, from }: {
    topic: string;
    from: string;
}): import("preact").JSX.Element;
