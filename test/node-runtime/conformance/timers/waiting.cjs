const end = Date.now() + 5;
while (Date.now() < end);
let fired = false;
setTimeout(() => (fired = true), 5);
const poll = async () => {
  if (!fired) return setImmediate(poll);
  await null;
  const failed = Promise.reject(new Error('late'));
  await new Promise(process.nextTick);
  failed.catch((error) => console.log(error.message));
};
poll();
