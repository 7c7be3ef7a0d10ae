import './pool.ts';

export const isMain: boolean = import.meta.main;
