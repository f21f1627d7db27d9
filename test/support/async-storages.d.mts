export function trackAsyncStorages(): () => void;
