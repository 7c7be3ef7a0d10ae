await using pool: AsyncDisposable = {
  [Symbol.asyncDispose]: async () => console.log('pool closed'),
};
