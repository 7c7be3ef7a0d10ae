/** Vitest runs this before each test file, so every fast-check call has a seed. */
import { configureGlobal } from 'fast-check';
import { cases, testSeed } from './seed.ts';

configureGlobal({ seed: testSeed, numRuns: cases(100) });
