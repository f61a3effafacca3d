import type { ConnectorConfig, ConnectorKey } from "@moldau/console-api";
interface KeyFieldsProps {
    keys: ConnectorKey[];
    config: ConnectorConfig;
    isNew: boolean;
    edit: (name: string, value: string) => void;
}
/** Important keys and keys with values come first. The others are folded into their groups. */
export declare function KeyFields({ keys, config, isNew, edit }: KeyFieldsProps): import("preact").JSX.Element;
export {};
