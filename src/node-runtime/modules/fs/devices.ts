/** The files under /dev. Reading any of them gives end of file. */
import { StringDecoder } from 'node:string_decoder';
import type { Output, Realm } from '../../process/realm.ts';

export interface Device {
  readonly is: 'device';
  write(bytes: Uint8Array): void;
}

/** The devices behind descriptors 0, 1 and 2. */
export const standardDevices = ['/dev/stdin', '/dev/stdout', '/dev/stderr'];

export function devicesOf(realm: Realm): Map<string, Device> {
  const discard: Device = { is: 'device', write() {} };
  const output = (stream: Output): Device => {
    // A write can end in the middle of a character.
    const decoder = new StringDecoder('utf8');
    return {
      is: 'device',
      write(bytes) {
        const text = decoder.write(Buffer.from(bytes));
        if (text !== '') realm.output(stream, text);
      },
    };
  };
  return new Map([
    ['/dev/null', discard],
    ['/dev/stdin', discard],
    ['/dev/stdout', output('stdout')],
    ['/dev/stderr', output('stderr')],
  ]);
}
