export interface Balancer {
    mode: "off" | "advise" | "repair" | "full";
    brokers: BalancerBrokerRow[];
    obstacles: {
        goal: string;
        text: string;
        needsOperator: boolean;
    }[];
}
export interface BalancerBrokerRow {
    nodeId: number;
    rack: string | null;
    state: "up" | "starting" | "down" | "lost";
    decommission: "draining" | "drained" | null;
    replicas: number;
    leaders: number;
    bytes: number;
    trafficBytesPerSecond: number;
    diskUsage: number | null;
}
export interface BalancerMoveRow {
    topic: string;
    partition: number;
    state: "running" | "next" | "advised" | "finished" | "cancelled";
    goal: string;
    reason: string;
    from: readonly number[];
    to: readonly number[];
    bytes: number;
    /** Only for a running move. */
    copiedBytes?: number;
}
