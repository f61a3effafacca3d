import { type ListProps } from "../parts/table";
export declare const nodeList: ListProps<"nodes">;
export declare function NodesPage(): import("preact").JSX.Element;
export declare function NodePage({ id }: {
    id: string;
}): import("preact").JSX.Element;
