import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { type Colors, colorsNow } from '../canvas/colors.ts';
import { leftOf, type View } from '../canvas/view.ts';
import type { Curves } from './traffic.ts';

const height = 84;
/** uPlot's number for a scale that is linear near zero and logarithmic above. */
const arcsinh = 4;

interface TrafficChartProps {
  readonly curves: Curves;
  readonly view: View;
  /** Of the longest name of a service; 0 if there is none. */
  readonly nameLength: number;
  /** Rises when there is more, or the theme has changed. */
  readonly version: number;
}

export function TrafficChart({ curves, view, version, nameLength }: TrafficChartProps) {
  const box = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot | null>(null);
  useEffect(() => {
    const made = new uPlot(
      optionsOf(box.current!.clientWidth, nameLength),
      [[], [], [], [], []],
      box.current!,
    );
    chart.current = made;
    const observer = new ResizeObserver(([entry]) =>
      made.setSize({ width: entry!.contentRect.width, height }),
    );
    observer.observe(box.current!);
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, [nameLength]);
  useEffect(() => {
    const { atUs, answered, failed, received, produced } = curves;
    chart.current!.batch((one: uPlot) => {
      one.setData(
        [atUs, answered, failed, received, produced] as unknown as uPlot.AlignedData,
        false,
      );
      one.setScale('x', { min: view.fromUs, max: view.toUs });
    });
  }, [curves, view, version, nameLength]);
  return (
    <figure>
      <div ref={box} class="traffic" />
      <figcaption>
        {nameLength === 0 ? (
          <>
            Writes per second: <span class="good">acknowledged</span>,{' '}
            <span class="bad">failed</span>
          </>
        ) : (
          <>
            Records per second: written by the load,{' '}
            <span class="received">received by services</span>,{' '}
            <span class="good">produced by services</span>, <span class="bad">failed writes</span>
          </>
        )}
      </figcaption>
    </figure>
  );
}

function optionsOf(width: number, nameLength: number): uPlot.Options {
  const hasServices = nameLength > 0;
  const steps = uPlot.paths.stepped!({ align: -1 });
  const curve = (label: string, color: keyof Colors, show = true): uPlot.Series => ({
    label,
    show,
    stroke: () => colorsNow()[color],
    width: 1.5,
    paths: steps,
    points: { show: false },
  });
  return {
    width,
    height,
    padding: [6, 0, 8, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { time: false, auto: false },
      // A service's backlog arrives in one burst, which would flatten its usual rate.
      y: {
        range: (_, __, most) => [0, Math.max(10, most)],
        distr: hasServices ? arcsinh : 1,
        asinh: 10,
      },
    },
    series: [
      {},
      curve('acknowledged', hasServices ? 'muted' : 'good'),
      curve('failed', 'bad'),
      curve('received', 'accent', hasServices),
      curve('produced', 'good', hasServices),
    ],
    axes: [
      { show: false },
      {
        size: (chart) => leftOf(chart.width, nameLength),
        stroke: () => colorsNow().muted,
        grid: { stroke: () => colorsNow().line, width: 1 },
        ticks: { show: false },
        font: '11px system-ui, sans-serif',
        space: 30,
        ...(hasServices
          ? { splits: () => [0, 10, 100, 1_000, 10_000], filter: (_: uPlot, all: number[]) => all }
          : {}),
        incrs: [5, 10, 20, 50, 100, 200, 500, 1_000, 5_000, 10_000],
      },
    ],
  };
}
