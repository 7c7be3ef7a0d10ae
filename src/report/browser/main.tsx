/** Begins when the document is there: buttons of the first screen, then the whole trial. */
import { render } from 'preact';
import { copyButtons } from './copy.ts';
import { Explorer } from './explorer.tsx';
import { readPayload, recordsOf } from './payload.ts';
import { showPlay } from './play/play.tsx';
import { themeButton } from './theme.ts';
import { Timeline } from './timeline.ts';

copyButtons();
const explorer = document.getElementById('explorer');
let show = (): void => {};
themeButton(() => show());
if (explorer !== null) void explore(explorer);
const game = document.getElementById('play');
if (game !== null)
  show = showPlay(game, JSON.parse(document.getElementById('play-data')!.textContent!));

async function explore(room: HTMLElement): Promise<void> {
  const focus = JSON.parse(document.getElementById('page-data')!.textContent!);
  const timeline = new Timeline();
  timeline.append(recordsOf(await readPayload()));
  room.replaceChildren();
  let version = 0;
  show = () => {
    render(<Explorer {...{ timeline, focus }} version={version++} />, room);
  };
  show();
  room.ariaBusy = 'false';
  if (location.hash !== '') room.scrollIntoView();
}
