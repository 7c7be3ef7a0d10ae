/** What compaction and directory moves use of a log. Nothing outside this folder does. */

import type { Offset } from '../../base/ids.ts';
import type { TopicSettings } from '../config.ts';
import type { LogKnowledge } from '../observation.ts';
import type { LogOptions } from './contract.ts';
import type { Durability } from './durability.ts';
import type { EpochCache } from './epoch-cache.ts';
import type { Flushing } from './flushing.ts';
import type { LogObserver } from './log-observer.ts';
import type { Producers } from './producers.ts';
import type { LogRules } from './rules.ts';
import type { Segments } from './segments.ts';

export interface LogParts extends Pick<LogOptions, 'disk' | 'directory' | 'wallMs'> {
  readonly rules: LogRules;
  readonly observer: LogObserver;
  readonly durability: Durability;
  readonly segments: Segments;
  readonly epochs: EpochCache;
  readonly producers: Producers;
  readonly flushing: Flushing;
  settings(): TopicSettings;
  isOpen(): boolean;
  knowledge(): LogKnowledge;
  readonly log: {
    readonly logStartOffset: Offset;
    advanceLogStart(offset: Offset): void;
    lastStableOffset(highWatermark: Offset): Offset;
    updateSettings(settings: TopicSettings): void;
  };
}
