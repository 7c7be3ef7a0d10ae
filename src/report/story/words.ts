/** A failure's story in sentences. */
import { duration } from '../format.ts';
import { evidenceInWords, injectionInWords, listInWords } from '../text/words.ts';
import type { Fact, Moment } from './moment.ts';

type Of<Is extends Fact['is']> = Extract<Fact, { is: Is }>;

export function momentInWords(moment: Moment): string {
  const told = tell(moment);
  // Such a step begins with a name of the user's, which keeps its case.
  if (moment.is === 'evidence' && moment.evidence.is === 'service') return told;
  return `${told[0]!.toUpperCase()}${told.slice(1)}.`.replace(/^([A-Z])(\d+\b)/, (name) =>
    name.toLowerCase(),
  );
}

function tell(fact: Moment): string {
  switch (fact.is) {
    case 'fault':
      return faultInWords(fact);
    case 'stored':
      return storedInWords(fact);
    case 'acknowledged':
      return acknowledgedInWords(fact);
    case 'led':
      return ledInWords(fact);
    case 'copy-lost':
      return copyLostInWords(fact);
    case 'given-up':
      return givenUpInWords(fact);
    case 'unanswered':
      return `${fact.machine} gets no response from ${fact.peer} to its ${fact.api} (${fact.why})`;
    case 'refused': {
      const { peer, api, machine, why, out } = fact;
      const missing = `, because ${listInWords(out)} ${out.length === 1 ? 'is' : 'are'} out of sync`;
      return `${peer} rejects a ${api} from ${machine}${out.length === 0 ? '' : missing}: ${why}`;
    }
    case 'died': {
      const { member, partition, offset, isPast } = fact;
      const counts = `Offset ${offset} of ${partition} is committed, so the group will not read it again`;
      return isPast
        ? `${member} crashes. ${counts}`
        : `${member} crashes before it commits offset ${offset} of ${partition}`;
    }
    case 'committed-past': {
      const { group, member, partition, offset, committed } = fact;
      return (
        `${member} commits offset ${committed} of ${partition} for group ${group}, which marks ` +
        `offset ${offset} as processed`
      );
    }
    case 'shared-out':
      return sharedOutInWords(fact);
    case 'quorum-led': {
      const over =
        fact.over === null || fact.over === fact.machine ? '' : `, replacing ${fact.over}`;
      return `${fact.machine} becomes the active controller${over}, in epoch ${fact.epoch}`;
    }
    case 'read': {
      const { by, what, acknowledged, partition, offset } = fact;
      const instead = acknowledged === null ? '' : `, where value ${acknowledged} was acknowledged`;
      const place = `at offset ${offset} of ${partition}${instead}`;
      return `${by === 'final' ? 'the final reader' : by} reads ${what} ${place}`;
    }
    case 'case':
    case 'seen':
      return fact.said;
    case 'evidence':
      return evidenceInWords(fact.evidence);
  }
}

function faultInWords({ kind, story, role, machines, durationMs }: Of<'fault'>): string {
  const affected = injectionInWords(kind, machines, story);
  const [machine] = machines;
  const whose = role === '' ? affected : affected.replace(machine!, `${machine}, ${role},`);
  return whose.replace(/,$/, '').replace('~', lasting(durationMs));
}

/** A smallest plan has faults that are over at once. */
const lasting = (ms: number): string =>
  ms === 0 ? 'a moment' : ms < 1000 ? `${ms} ms` : duration(ms);

function givenUpInWords({ by, value, isCertain, why }: Of<'given-up'>): string {
  const does = isCertain
    ? 'reports value ~ as not written'
    : 'gives up on value ~ with an unknown outcome';
  return `${by} ${does.replace('~', String(value))}${why === null ? '' : `: ${why}`}`;
}

const valueInWords = (value: number | null): string =>
  value === null || value < 0 ? 'the record' : `value ${value}`;

function storedInWords(fact: Of<'stored'>): string {
  const { machine, value, resultOf, partition, offset, again, overtakes } = fact;
  const place = `offset ${offset} of ${partition}`;
  const what = resultOf === null ? valueInWords(value) : `the result of ${resultOf}`;
  if (again) return `${machine} stores ${what} a second time, at ${place}`;
  const before = overtakes === null ? '' : `, before value ${overtakes}, which was sent first`;
  return `${machine} stores ${what} at ${place}${before}`;
}

function acknowledgedInWords(fact: Of<'acknowledged'>): string {
  const { by, to, value, partition, offset, holders, lack, areOut, elsewhere } = fact;
  const told = `${by} acknowledges value ${value} to ${to} as offset ${offset} of ${partition}`;
  const belief = elsewhere === null ? '' : `, although ${elsewhere} is now the leader`;
  if (holders.length === 0) return `${told}${belief}. No replica has it`;
  const has = `${told}${belief}. ${holders.length === 1 ? 'Only ' : ''}${listInWords(holders.toSorted())}`;
  const out = areOut ? `, which ${lack.length === 1 ? 'is' : 'are'} out of sync` : '';
  const missing = lack.length === 0 ? '' : `, not ${listInWords(lack.toSorted())}${out}`;
  return `${has} ${holders.length === 1 ? 'has' : 'have'} it${missing}`;
}

function ledInWords({ machine, partition, epoch, end, lacks, election }: Of<'led'>): string {
  const how = election === 'unclean' ? ', by an unclean election' : '';
  const led = `${machine} becomes leader of ${partition} in epoch ${epoch}${how}`;
  if (lacks === null) return led;
  return `${led}. Its log ends at offset ${end}, without ${valueInWords(lacks)}`;
}

function copyLostInWords(fact: Of<'copy-lost'>): string {
  const { machine, how, isOwnMark, value, partition, end, left } = fact;
  const mark = isOwnMark ? ', its own high watermark' : '';
  const does = {
    cut: `follows another leader and truncates its log of ${partition} to offset ${end}${mark}`,
    restart: `restarts, and its log of ${partition} ends at offset ${end}`,
    deleted: `deletes its log of ${partition}`,
    overwritten: `writes another record there`,
  }[how];
  const copy = left.length === 0 ? 'The last copy' : 'Its copy';
  const others =
    left.length === 0
      ? ''
      : `; ${listInWords(left)} still ${left.length === 1 ? 'has' : 'have'} one`;
  return `${machine} ${does}. ${copy} of ${valueInWords(value)} is gone${others}`;
}

function sharedOutInWords(fact: Of<'shared-out'>): string {
  const { group, generation, partition, member, before, from, decides } = fact;
  const since = `in generation ${generation} of group ${group}`;
  if (member === null) return `nobody owns ${partition} any more, ${since}`;
  const anew = decides ? '. No offset is committed, so it uses the reset policy' : '';
  const begins = from === null ? anew : `. It resumes from the committed offset ${from}`;
  const over = before === null || before === member ? '' : `, replacing ${before}`;
  return `${member} is assigned ${partition}${over}, ${since}${begins}`;
}
