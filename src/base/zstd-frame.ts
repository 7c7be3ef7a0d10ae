/** Finds the end and the size of a zstd frame without decompressing it. */
import { littleEndian } from './bytes.ts';

const frameMagic = 0xfd2fb528;
/** Sixteen magics, which differ in the low four bits. */
const skippableMagic = 0x184d2a50;
const largestBlock = 131_072;
const blockType = { raw: 0, runLength: 1, reserved: 3 } as const;

export interface FrameMeasure {
  readonly isSkippable: boolean;
  /** Position behind the frame. */
  readonly end: number;
  /** What it says that it holds; −1 where it does not say. */
  readonly contentBytes: number;
  /** What its blocks can give at most. */
  readonly mostBytes: number;
}

export interface BadFrame {
  /** The part of the frame that is wrong. */
  readonly problem: string;
  /** More bytes could complete the frame. */
  readonly isTruncated: boolean;
}

const truncated = (problem: string): BadFrame => ({ problem, isTruncated: true });
const damaged = (problem: string): BadFrame => ({ problem, isTruncated: false });

export function measureFrame(bytes: Uint8Array, start: number): FrameMeasure | BadFrame {
  if (start + 8 > bytes.length) return truncated('frame');
  const magic = littleEndian(bytes, start, 4);
  if (magic === frameMagic) return measure(bytes, start);
  if (magic - (magic % 16) !== skippableMagic) return damaged('magic');
  const end = start + 8 + littleEndian(bytes, start + 4, 4);
  if (end > bytes.length) return truncated('skippable frame');
  return { isSkippable: true, end, contentBytes: 0, mostBytes: 0 };
}

/** Reads the headers of a frame and of its blocks (RFC 8878, 3.1.1). */
function measure(bytes: Uint8Array, start: number): FrameMeasure | BadFrame {
  let at = start + 4;
  const descriptor = bytes[at++] as number;
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const sizeFlag = descriptor >>> 6;
  const dictionaryWidth = [0, 1, 2, 4][descriptor & 3] as number;
  const sizeWidth = sizeFlag === 0 ? (isSingleSegment ? 1 : 0) : 1 << sizeFlag;
  at += (isSingleSegment ? 0 : 1) + dictionaryWidth;
  if (at + sizeWidth > bytes.length) return truncated('frame header');
  let contentBytes = sizeWidth === 0 ? -1 : littleEndian(bytes, at, sizeWidth);
  if (sizeWidth === 2) contentBytes += 256;
  at += sizeWidth;
  let mostBytes = 0;
  for (let isLast = false; !isLast;) {
    if (at + 3 > bytes.length) return truncated('block header');
    const header = littleEndian(bytes, at, 3);
    const type = (header >>> 1) & 3;
    const size = header >>> 3;
    isLast = (header & 1) === 1;
    if (type === blockType.reserved || size > largestBlock) return damaged('block header');
    at += 3 + (type === blockType.runLength ? 1 : size);
    mostBytes += type === blockType.raw || type === blockType.runLength ? size : largestBlock;
  }
  if ((descriptor & 4) !== 0) at += 4;
  if (at > bytes.length) return truncated('block');
  if (contentBytes > mostBytes) return damaged('content size');
  return { isSkippable: false, end: at, contentBytes, mostBytes };
}
