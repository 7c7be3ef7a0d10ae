import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { FileContent } from '../../src/sim/disk-file.ts';

const unit = 1 << 17;
const isSame = (one: Uint8Array, other: Uint8Array): boolean => Buffer.compare(one, other) === 0;

it('keeps the bytes of a file of several buffers, and never changes what a read has returned', async () => {
  const place = fc.nat(40 * unit);
  const length = fc.integer({ min: 1, max: 6 * unit });
  const step = fc.oneof(
    { weight: 5, arbitrary: fc.record({ append: length }) },
    { weight: 1, arbitrary: fc.record({ at: place, length }) },
    { weight: 1, arbitrary: fc.record({ cut: place }) },
    { weight: 1, arbitrary: fc.record({ flip: place }) },
    { weight: 3, arbitrary: fc.record({ read: place, length }) },
  );
  await fc.assert(
    fc.property(fc.array(step, { minLength: 15, maxLength: 25 }), (steps) => {
      const [file, model] = [new FileContent(), new Uint8Array(200 * unit)];
      const reads: [Uint8Array, Uint8Array][] = [];
      const write = (at: number, bytes: Uint8Array): void => {
        file.write(at, bytes, 0);
        model.set(bytes, at);
      };
      for (const [n, one] of steps.entries()) {
        if ('append' in one) write(file.size, new Uint8Array(one.append).fill(n + 1));
        else if ('at' in one) write(one.at, new Uint8Array(one.length).fill(n + 1));
        else if ('cut' in one) {
          model.fill(0, one.cut, file.size);
          file.truncate(one.cut, 0);
        } else if ('read' in one) {
          const at = one.read % (file.size + 1);
          const end = Math.min(at + one.length, file.size);
          reads.push([file.read(at, one.length)!, model.slice(at, end)]);
        } else if (one.flip < file.size) {
          file.flip(one.flip, 1);
          model[one.flip]! ^= 1;
        }
      }
      expect(isSame(file.read(0, file.size)!, model.subarray(0, file.size))).toBe(true);
      expect(reads.every(([read, then]) => isSame(read, then))).toBe(true);
    }),
    { numRuns: 30 },
  );
});

it('does not move the bytes of a large log that grows, so reads keep no old copies alive', () => {
  const file = new FileContent();
  const buffers = new Set<ArrayBufferLike>();
  for (let n = 0; n < 40; n++) {
    file.write(file.size, new Uint8Array(900_000), 0);
    buffers.add(file.read(n * 900_000, 900_000)!.buffer);
  }
  const allocated = [...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0);
  expect(allocated).toBeLessThan(1.5 * file.size);
  expect(buffers).toContain(file.read(5 * 900_000, 900_000)!.buffer);
});
