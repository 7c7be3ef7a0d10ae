// Usage: open.mjs MODULE REFERENCE. Prints the image or the error, and ends when its input does.

const { openImage } = await import(process.argv[2]);
if (process.env.AS_USER && process.getuid() === 0) {
  // That user may not be able to read the checkout.
  (await import(process.argv[2].replace('open-image', 'tar-file'))).tar();
  process.setgid(65534);
  process.setuid(65534);
}
process.umask(0o077);
try {
  console.log(JSON.stringify(openImage(process.argv[3], '/')));
} catch (error) {
  console.log(JSON.stringify({ error: error.message }));
}
process.stdin.resume();
