/** The excuses of this subject's checks. */
export {};
