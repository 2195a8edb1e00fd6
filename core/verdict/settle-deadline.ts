/**
 * How long a system with an eventual guarantee may take to converge. BullMQ retries a stalled job
 * after 60 to 90 s, and other job queues have similar defaults.
 */
export const defaultDeadlineMs = 120_000;
