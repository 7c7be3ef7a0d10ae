Promise.delay ??= (ms) => new Promise((resolve) => setTimeout(resolve, ms));
Promise.delay(10)
  .then(() => Promise.delay(10))
  .then(() => console.log('waited'));
