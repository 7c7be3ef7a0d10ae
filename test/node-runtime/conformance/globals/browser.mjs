import { File as BufferFile } from 'node:buffer';
import { URLPattern as UrlPattern } from 'node:url';

console.log(navigator.userAgent, navigator.language, navigator instanceof Navigator);
sessionStorage.setItem('a', 1);
sessionStorage.b = 2;
console.log(sessionStorage.getItem('b'), sessionStorage.a, sessionStorage.length);
sessionStorage.removeItem('a');
console.log(
  JSON.stringify(sessionStorage),
  sessionStorage.key(0),
  sessionStorage instanceof Storage,
);

const match = new URLPattern({ pathname: '/orders/:id' }).exec('http://shop/orders/7');
console.log(JSON.stringify(match), UrlPattern === URLPattern);
console.log(Iterator.from([1, 2, 3]).drop(1).toArray().join(), Float16Array.of(0.1)[0]);
{
  using stack = new DisposableStack();
  stack.defer(() => console.log('disposed'));
}
console.log(new SuppressedError(1, 2).suppressed, new CloseEvent('close', { code: 1000 }).code);
console.log(
  new ErrorEvent('error', { message: 'm' }).message,
  new MessageEvent('m', { data: 1 }).data,
);

const file = new BufferFile(['ab', 'cd'], 'name', { lastModified: 5 });
console.log(
  file instanceof Blob,
  file instanceof File,
  new Blob([]) instanceof File,
  file.lastModified,
);
console.log(
  await new Response(file.slice(1, 3).stream()).text(),
  await new Response(new Blob([])).text(),
);
console.log((await Array.fromAsync(file.textStream())).join(''));
console.log(file.constructor === File, file.slice().constructor === Blob);
const wasm = new Response(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0), {
  headers: { 'content-type': 'application/wasm' },
});
console.log(
  Object.keys(await WebAssembly.instantiateStreaming(wasm))
    .sort()
    .join(),
);
