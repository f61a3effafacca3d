import type { ConnectFigures, ConnectorError } from "@moldau/console-api";
import { type Parent } from "../../parts/basics";
/** `io.confluent.connect.s3.S3SinkConnector` becomes `S3Sink`. */
export declare function shortName(className: string): string;
export declare function lagOf({ lagSeconds }: ConnectFigures): import("preact").JSX.Element;
/** A button that explains why it is disabled in a console that runs no connectors. */
export declare function RunButton({ isMain, onClick, children }: Parent & {
    isMain?: boolean;
    onClick: () => void;
}): import("preact").JSX.Element;
/** An error, and the record that has caused it. */
export declare function RecordProblem({ error: { message, record } }: {
    error: ConnectorError;
}): import("preact").JSX.Element;
