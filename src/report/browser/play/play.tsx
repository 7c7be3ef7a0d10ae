/** The interactive cluster page. The user controls time, and injects faults with a click. */
import { render } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { mostNodesInFull } from '../../format.ts';
import { Explorer } from '../explorer.tsx';
import type { PageRecord } from '../record.ts';
import { ServicesTable } from '../services-table.tsx';
import { StateAt } from '../state-at.ts';
import { Timeline } from '../timeline.ts';
import { Traffic } from '../traffic/traffic.ts';
import { TrafficChart } from '../traffic/traffic-chart.tsx';
import { ClusterMap } from './cluster-map.tsx';
import { injections } from './injections.ts';
import { type Item, News } from './news.ts';
import { NodeGrid } from './node-grid.tsx';
import { PartitionBoard } from './partition-board.tsx';
import { type Ask, type Game, type Over, useGame } from './use-game.ts';

interface PlayData {
  readonly key: string;
  readonly records: readonly PageRecord[];
}

/** Returns what draws it anew. */
export function showPlay(room: HTMLElement, { key, records }: PlayData): () => void {
  const timeline = new Timeline();
  timeline.append(records);
  const ask: Ask = async (move) => {
    const headers = { 'x-ordeal': key };
    const answer = await fetch('/', { method: 'POST', headers, body: JSON.stringify(move) });
    if (!answer.ok) throw new Error(await answer.text());
    return answer.json();
  };
  const show = (): void => render(<Play {...{ timeline, ask }} />, room);
  show();
  room.ariaBusy = 'false';
  return show;
}

const speeds = [0.1, 0.5, 1, 5, 20];
const durations = [1, 5, 15, 40];

interface PlayProps {
  readonly timeline: Timeline;
  readonly ask: Ask;
}

function Play({ timeline, ask }: PlayProps) {
  const game = useGame(timeline, ask);
  const { version, isRunning, over, said } = game;
  const [chosen, setChosen] = useState(
    timeline.order.find((name) => timeline.lanes.get(name)!.isService) ?? 'b1',
  );
  const [seconds, setSeconds] = useState(15);
  const states = useRef(new StateAt());
  const state = useMemo(
    () => ({ now: states.current.upTo(timeline.records, timeline.records.length) }),
    [version],
  );
  const watched = useRef({ news: new News(), traffic: new Traffic() }).current;
  const curves = watched.traffic.upTo(timeline.records);
  const nodes = timeline.order.filter((name) => timeline.lanes.get(name)!.isNode);
  const durationMs = seconds * 1000;
  const hasRing = nodes.length <= mostNodesInFull;
  return (
    <>
      <div class="table-top">
        {hasRing ? (
          <ClusterMap
            {...{ nodes, chosen, state: state.now, isRunning }}
            onNode={setChosen}
            onLink={(target, to) => game.inject({ kind: 'link-partition', target, durationMs, to })}
          />
        ) : (
          <NodeGrid {...{ nodes, chosen, state: state.now }} onNode={setChosen} />
        )}
        <div>
          <Introduction hasServices={timeline.hasServices} hasLinks={hasRing} />
          <Pace {...{ game }} />
          <Injections {...{ game, chosen, seconds, setSeconds }} />
          <p role="status">{said}</p>
          {over !== null && <Decision over={over} />}
          <TrafficChart
            {...{ curves, version }}
            nameLength={timeline.nameLength}
            view={lately(timeline.endUs)}
          />
        </div>
      </div>
      <div class="columns">
        <section aria-label="Partitions">
          <h2>Partitions</h2>
          <ServicesTable state={state.now} />
          <div class="scrolls">
            <PartitionBoard {...{ nodes, chosen, state: state.now }} />
          </div>
        </section>
        <section aria-label="News">
          <h2>Recent events</h2>
          <NewsList items={watched.news.upTo(timeline.records, mostNews)} />
        </section>
      </div>
      <Explorer
        {...{ timeline, version }}
        follows={isRunning}
        focus={{ partition: '', atUs: 0, place: -1 }}
      />
    </>
  );
}

function Introduction({ hasServices, hasLinks }: { hasServices: boolean; hasLinks: boolean }) {
  return (
    <>
      <h1>{hasServices ? 'Break your service' : 'Break this cluster'}</h1>
      <p>
        {hasServices
          ? 'Can you make your service lose, repeat or reorder a record?'
          : 'Producers are writing and consumers are reading. Can you make the cluster lose an acknowledged write?'}{' '}
        Choose a machine and inject a fault{hasLinks && ', or click a link to partition it'}. At the
        end all faults are healed and every property is checked.
      </p>
    </>
  );
}

/** The last half minute. */
const lately = (endUs: number) => ({ fromUs: Math.max(0, endUs - 30_000_000), toUs: endUs });

const mostNews = 8;

function NewsList({ items }: { items: readonly Item[] }) {
  if (items.length === 0) return <p class="note">Nothing has happened yet.</p>;
  return (
    <ul class="news">
      {items.map(({ atUs, text, isBad }) => (
        <li key={`${atUs} ${text}`} class={isBad ? 'bad' : ''}>
          <time>{(atUs / 1e6).toFixed(1)} s</time> <span>{text}</span>
        </li>
      ))}
    </ul>
  );
}

function Pace({ game }: { game: Game }) {
  const { isRunning, setRunning, speed, setSpeed, over, decide } = game;
  return (
    <div class="injections">
      <button type="button" disabled={over !== null} onClick={() => setRunning(!isRunning)}>
        {isRunning ? 'Stop time' : 'Resume time'}
      </button>
      <Choice name="Speed" values={speeds} value={speed} unit="×" onValue={setSpeed} />
      <button type="button" class="main" disabled={over !== null} onClick={decide}>
        Heal and check
      </button>
    </div>
  );
}

interface InjectionsProps {
  readonly game: Game;
  readonly chosen: string;
  readonly seconds: number;
  setSeconds(seconds: number): void;
}

function Injections({ game, chosen, seconds, setSeconds }: InjectionsProps) {
  const isOver = game.over !== null;
  const durationMs = seconds * 1000;
  return (
    <fieldset class="injections" aria-label={`Inject a fault on ${chosen}`}>
      <strong>{chosen}</strong>
      {injections.map(({ title, kind, fields }) => (
        <button
          type="button"
          key={kind}
          disabled={isOver}
          onClick={() => game.inject({ kind, target: chosen, durationMs, ...fields })}
        >
          {title}
        </button>
      ))}
      <Choice name="Duration" values={durations} value={seconds} unit="s" onValue={setSeconds} />
    </fieldset>
  );
}

interface ChoiceProps {
  readonly name: string;
  readonly values: readonly number[];
  readonly value: number;
  readonly unit: string;
  onValue(value: number): void;
}

function Choice({ name, values, value, unit, onValue }: ChoiceProps) {
  return (
    <label>
      {name}{' '}
      <select value={value} onChange={({ currentTarget }) => onValue(Number(currentTarget.value))}>
        {values.map((one) => (
          <option key={one} value={one}>
            {one} {unit}
          </option>
        ))}
      </select>
    </label>
  );
}

function Decision({ over: { said, details, again, digest } }: { over: Over }) {
  return (
    <div class={`decision ${details === '' ? 'kept' : 'broken'}`}>
      <h2>{said}</h2>
      {details !== '' && <p>{details}.</p>}
      <p>
        The plan is saved. Replay it with <code>{again}</code> <small>digest {digest}</small>
      </p>
    </div>
  );
}
