// What the methods of timers and immediates do after they were cleared or have fired.
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const state = (timer) => `hasRef ${timer.hasRef()}, destroyed ${timer._destroyed}`;

const steps = {
  'clear, refresh': (timer) => [clearTimeout(timer), timer.refresh()],
  'close, refresh': (timer) => timer.close().refresh(),
  'clear by id, refresh': (timer) => [clearTimeout(+timer), timer.refresh()],
  'dispose, refresh': (timer) => [timer[Symbol.dispose](), timer.refresh()],
  'unref, clear, ref, refresh': (timer) => timer.unref().close().ref().refresh(),
  'fire, refresh': (timer) => sleep(20).then(() => timer.refresh()),
  'fire, clear, refresh': (timer) => sleep(20).then(() => timer.close().refresh()),
};

async function main() {
  for (const [name, step] of Object.entries(steps)) {
    let fired = 0;
    const timer = setTimeout(() => fired++, 1);
    await step(timer);
    await sleep(20);
    console.log(`${name}: fired ${fired}, ${state(timer)}`);
  }
  let ticks = 0;
  const interval = setInterval(() => [ticks++, interval.close().refresh()], 1);
  await sleep(20);
  console.log(`interval cleared and refreshed in its callback: fired ${ticks}`);

  const [run, cleared] = [setImmediate(() => {}), setImmediate(() => {})];
  clearImmediate(cleared);
  console.log(`waiting immediate: ${state(run)}`);
  console.log(`cleared immediate: ${state(cleared.ref())}`);
  await sleep(20);
  console.log(`finished immediate: ${state(run.ref())}`);
}

main();
