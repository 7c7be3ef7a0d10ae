import { AsyncLocalStorage } from 'node:async_hooks';
import { boundedChannel, channel } from 'node:diagnostics_channel';

const storage = new AsyncLocalStorage({ defaultValue: 'usual', name: 'tenant' });
console.log(storage.name, storage.getStore(), new AsyncLocalStorage().name === '');
storage.run('inner', () =>
  console.log(
    storage.getStore(),
    storage.exit(() => storage.getStore()),
  ),
);
{
  using _ = storage.withScope('scoped');
  setTimeout(() => console.log('timer', storage.getStore()), 1);
}
console.log(storage.getStore());

const orders = channel('orders');
orders.bindStore(storage, (message) => message.id);
orders.subscribe(() => console.log('published', storage.getStore()));
{
  using _ = orders.withStoreScope({ id: 7 });
  console.log(storage.getStore());
}
console.log(storage.getStore());

const paying = boundedChannel('paying');
paying.start.bindStore(storage, () => 'paying');
paying.subscribe({
  start: () => console.log('start'),
  end: () => console.log('end', storage.getStore()),
});
console.log(
  paying.hasSubscribers,
  paying.run({}, (amount) => `${storage.getStore()} ${amount}`, null, 5),
);
