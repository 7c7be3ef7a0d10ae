/** Starts a task for each item. `done` gets the results once, in the order of the items. */
export function gather<Item, Result>(
  items: readonly Item[],
  task: (item: Item, done: (result: Result) => void) => void,
  done: (results: Result[]) => void,
): void {
  const results = new Array<Result>(items.length);
  let left = items.length;
  if (left === 0) done(results);
  for (const [at, item] of items.entries()) {
    task(item, (result) => {
      results[at] = result;
      if (--left === 0) done(results);
    });
  }
}
