const { locks } = navigator;
const hold = (label, options = {}) =>
  locks.request('orders', options, async (lock) => {
    console.log(label, lock?.mode);
    await new Promise((resolve) => setTimeout(resolve, 10));
    return label;
  });

const first = hold('first');
await new Promise((resolve) => setTimeout(resolve, 1));
const controller = new AbortController();
const others = [hold('aborted', controller).catch((error) => error.name)];
others.push(hold('reader', { mode: 'shared' }), hold('last'));
controller.abort();
console.log((await Promise.all([first, ...others])).join());

await locks.request('orders', async () => {
  console.log(await locks.request('orders', { ifAvailable: true }, (lock) => lock));
  console.log(await locks.request('other', ({ name }) => name));
});
await locks.request('orders', { mode: 'shared' }, () => hold('beside', { mode: 'shared' }));
console.log(await locks.request('orders', () => Promise.reject('failed')).catch(String));
console.log(JSON.stringify(await locks.query()));
