/** What the built-in dependencies add to the history and to stories. Pages use these types too. */

import type { HttpEvent, HttpFacts, RequestEvent } from './http/events.ts';
import type { SqlEvent, SqlFacts } from './sql/events.ts';

export type DependencyEvent = HttpEvent | RequestEvent | SqlEvent;
export type DependencyFacts = HttpFacts | SqlFacts;
