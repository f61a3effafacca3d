export function declareClients(): void;
