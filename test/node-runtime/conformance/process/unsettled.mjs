const write = process.stdout.write.bind(process.stdout);
process.stdout.write = (text) => write(`patched ${text}`);
console.log('waiting');
await new Promise(() => {});
