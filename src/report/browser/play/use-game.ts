/** The moves of whoever plays, one after the other, and time, which goes on between them. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { PageRecord } from '../record.ts';
import type { Timeline } from '../timeline.ts';
import type { Injection } from './injections.ts';

/** The trial's verdict. */
export interface Over {
  readonly said: string;
  readonly details: string;
  /** The command that does the same again. */
  readonly again: string;
  readonly digest: string;
}

interface News {
  readonly records: readonly PageRecord[];
  readonly problem: string | null;
  readonly over?: Over;
}

export type Ask = (move: object) => Promise<News>;
export type Game = ReturnType<typeof useGame>;

const frameMs = 200;

export function useGame(timeline: Timeline, ask: Ask) {
  const [version, setVersion] = useState(0);
  const [isRunning, setRunning] = useState(true);
  const [speed, setSpeed] = useState(1);
  const [said, setSaid] = useState('');
  const [over, setOver] = useState<Over | null>(null);
  const last = useRef<Promise<void>>(Promise.resolve());

  const move = (what: object): Promise<void> => {
    last.current = last.current.then(async () => {
      try {
        const news = await ask(what);
        timeline.append(news.records);
        if (news.problem !== null) setSaid(news.problem);
        if (news.over !== undefined) {
          setOver(news.over);
          setSaid('');
        }
      } catch (error) {
        setRunning(false);
        setSaid(`The trial stopped: ${(error as Error).message}`);
      }
      setVersion((now) => now + 1);
    });
    return last.current;
  };
  const inject = (what: Injection): void => {
    const link = what.to === undefined ? '' : ` to ${what.to}`;
    setSaid(`Injected ${what.kind} on ${what.target}${link} for ${what.durationMs / 1000} s.`);
    void move({ onMs: 0, inject: what });
    setRunning(true);
  };
  const decide = (): void => {
    setRunning(false);
    setSaid('Ending all faults and running the checks…');
    void move({ decide: true });
  };

  useEffect(() => {
    if (!isRunning || over !== null) return;
    let isWanted = true;
    const go = async (): Promise<void> => {
      while (isWanted) {
        const frame = new Promise((done) => setTimeout(done, frameMs));
        await move({ onMs: Math.round(frameMs * speed), inject: null });
        await frame;
      }
    };
    void go();
    return () => {
      isWanted = false;
    };
  }, [isRunning, speed, over]);

  return { version, isRunning, setRunning, speed, setSpeed, said, over, inject, decide };
}
