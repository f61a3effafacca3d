import type { Shown, WantedFormat } from "@moldau/console-api";
export declare const formatNames: Record<Shown["format"] | WantedFormat, string>;
interface RecordDrawerProps {
    topic: string;
    /** PARTITION-OFFSET. */
    place: string;
    whyNoProduce: string | undefined;
    onClose: () => void;
}
export declare function RecordDrawer({ topic, place, whyNoProduce, onClose }: RecordDrawerProps): import("preact").JSX.Element;
export {};
