/** The enumerations in the messages of share groups (KIP-932). */

export const acknowledgeType = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const;

/** `acquired` is never stored. */
export const deliveryState = { available: 0, acquired: 1, acknowledged: 2, archived: 4 } as const;

/** Whether a fetch may exceed its record limit to complete a batch (KIP-1206). */
export const acquireMode = { batchOptimized: 0, recordLimit: 1 } as const;

export const shareSessionEpoch = { open: 0, close: -1 } as const;
