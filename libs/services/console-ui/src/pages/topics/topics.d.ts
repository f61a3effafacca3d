import { type ListProps } from "../../parts/table";
export declare const topicList: ListProps<"topics">;
export declare function TopicsPage(): import("preact").JSX.Element;
export declare function TopicPage({ topic, tab }: {
    topic: string;
    tab: string | undefined;
}): import("preact").JSX.Element;
