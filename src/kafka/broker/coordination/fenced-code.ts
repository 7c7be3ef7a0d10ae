import { errorCode } from '../../protocol/errors.ts';

/** Clients of older versions know no PRODUCER_FENCED. */
export const fencedCode = (code: number, isKnown: boolean): number =>
  code === errorCode.producerFenced && !isKnown ? errorCode.invalidProducerEpoch : code;
