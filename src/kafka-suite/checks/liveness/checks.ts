/** The checks of this subject, each with the properties that it reports. */

import { type CheckDefinition, checker } from '../definition.ts';
import { checkAnswers } from './answers.ts';
import * as p from './properties.ts';
import { waitingCheck } from './waiting.ts';

export const sends = checker('liveness/answers', [p.sendsComplete], checkAnswers);
export const waiting: CheckDefinition = (context) => [
  {
    name: 'liveness/waiting',
    properties: [p.wakesWaitingRequests, p.respondsAtTimeout],
    ...waitingCheck(context),
  },
];
