/** What the checks of a member's steps share. */
import type { Micros } from '../../../../base/ids.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { MemberState, MemberStep, ResponseStep } from '../../../history/member-steps.ts';
import { codeOf, senderOf } from '../../../model/groups/served/exchange.ts';
import type { Property } from '../../property.ts';
import type { MemberCase } from './properties.ts';

/** `sinceUs`: the finding depends on the member's timers since then. */
export type Blame = (
  property: Property<MemberCase>,
  step: MemberStep,
  what: string,
  sinceUs?: Micros,
) => void;

export const codeIn = ({ body }: ResponseStep): number =>
  body === null ? errorCode.networkException : codeOf(body);

export const listed = (names: Iterable<string>): string => `[${[...new Set(names)].sort().join()}]`;

/** Whether the member still has the id and the epoch with which it sent the request. */
export function isStillSigned({ request, signature }: ResponseStep): boolean {
  const { generation, memberId } = senderOf(request.body);
  return memberId === signature.memberId && generation === signature.epoch;
}

/** A rebalance has at most three steps that each wait for a poll. */
const mostChances = 5;

/** Counts the heartbeats at which the application had polled and nothing held the member up. */
export class Patience {
  #chances = 0;
  #lastUs: Micros = -1;

  reset(): void {
    this.#chances = 0;
  }

  /** True once, when the member has had enough chances to do what is due. */
  isOver({ atUs, isBlocked, polledUs }: MemberState): boolean {
    const isChance = !isBlocked && polledUs > this.#lastUs;
    this.#lastUs = atUs;
    return isChance && ++this.#chances === mostChances;
  }
}
