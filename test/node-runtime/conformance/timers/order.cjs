const order = [];
setTimeout(() => {
  setTimeout(() => console.log(order.join(', ')), 20);
  setTimeout(() => order.push('timeout'), 0);
  setImmediate(() => {
    order.push('immediate 1');
    Promise.resolve().then(() => order.push('promise of immediate 1'));
    process.nextTick(() => order.push('tick of immediate 1'));
  });
  setImmediate(() => order.push('immediate 2'));
  queueMicrotask(() => {
    process.nextTick(() => order.push('tick of microtask'));
    Promise.resolve().then(() => order.push('promise of microtask'));
  });
  process.nextTick(() => order.push('tick'));
}, 1);
