export declare function PipelinePage(): import("preact").JSX.Element;
