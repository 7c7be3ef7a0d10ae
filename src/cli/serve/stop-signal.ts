export interface StopSignal {
  requested(): boolean;
  release(): void;
}

/** The first interrupt or SIGTERM asks for a clean stop; a second one for an end at once. */
export function stopSignal(onFirst: () => void, onSecond: () => void): StopSignal {
  let count = 0;
  const receive = (): void => {
    count++;
    if (count === 1) onFirst();
    else onSecond();
  };
  process.on('SIGINT', receive);
  process.on('SIGTERM', receive);
  return {
    requested: () => count > 0,
    release() {
      process.off('SIGINT', receive);
      process.off('SIGTERM', receive);
    },
  };
}
