/** Why a process ended whose loop turned without end. */
export const spinning = 'it spins';
