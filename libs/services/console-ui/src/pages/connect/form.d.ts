import type { ConnectorConfig, ConnectorKey } from "@moldau/console-api";
interface FormProps {
    initial: ConnectorConfig;
    definitions: ConnectorKey[];
    isNew: boolean;
}
/** Validation connects to the other system, so it runs on request and not while a host or a password is being typed. */
export declare function ConnectorForm({ initial, definitions, isNew }: FormProps): import("preact").JSX.Element;
export {};
