/** Statements whose state would leak to other connections, or that would do nothing. */
import type { Utility } from '../engine/hooks.ts';

const onCommitDrop = '3';
const withHold = 0x20;

/** The feature and a remedy; null if the statement is supported. */
export function whyUnsupported({ type, field }: Utility): string | null {
  if (type === 'PREPARESTMT' || type === 'EXECUTESTMT')
    return "PREPARE and EXECUTE: use the client's prepared statements";
  if (type === 'COPYSTMT' && field('is_from') === 'true' && field('filename') === null)
    return 'COPY FROM STDIN: use INSERT';
  if (type === 'DECLARECURSORSTMT' && (Number(field('options')) & withHold) !== 0)
    return 'a cursor WITH HOLD: read it within its transaction';
  if (type === 'DROPDBSTMT') return 'DROP DATABASE: drop its tables or schemas';
  const isTemporary = /^(CREATE(TABLEAS)?|VIEW)STMT$/.test(type) && field('relpersistence(?= t)');
  if (isTemporary && field('on[cC]ommit') !== onCommitDrop)
    return 'a temporary table that outlives its transaction: add ON COMMIT DROP';
  return null;
}
