import type { PipelineStage } from "@moldau/console-api";
export declare function StageDrawer({ stage }: {
    stage: PipelineStage;
}): import("preact").JSX.Element;
