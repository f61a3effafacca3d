import { type ListProps } from "../parts/table";
export declare const groupList: ListProps<"groups">;
export declare function GroupsPage(): import("preact").JSX.Element;
export declare function GroupPage({ group, tab }: {
    group: string;
    tab: string | undefined;
}): import("preact").JSX.Element;
