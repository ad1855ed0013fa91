export const CURRENT_KAFKA: string;
export const PREVIOUS_KAFKA: string;
export const CONNECT_KAFKA: string;
