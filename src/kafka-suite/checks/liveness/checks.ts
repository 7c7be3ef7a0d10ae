/** The checks of this subject, each with the properties that it reports. */

import { checker } from '../definition.ts';
import { checkAnswers } from './answers.ts';
import * as p from './properties.ts';

export const sends = checker('liveness/answers', [p.sendsComplete], checkAnswers);
