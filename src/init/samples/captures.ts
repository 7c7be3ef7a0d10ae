/** Reads the files of `--sample`: records, requests and responses as users capture them. */

import { resolve } from '../../base/paths.ts';
import { textOfExport } from '../../kafka-services/load/exports.ts';
import {
  isOneValue,
  mostBytes,
  recordOfLine,
  recordsOfText,
} from '../../kafka-services/load/file.ts';
import { encodeRecord, type LoadRecord } from '../../kafka-services/load/load.ts';
import { readDataFile } from '../../node-runtime/loader/package-files.ts';
import { isBinary } from '../../services/effects/table/words.ts';
import { isCredential } from '../../services/secret-names.ts';
import { UsageError } from '../../sweep/exit.ts';
import { fields, string } from '../read/repository.ts';
import { Secrets } from '../read/variables/secrets.ts';

/** Text, or bytes with one character for each. */
export type Content = string | { readonly latin1: string } | null;

export interface CapturedRecord {
  /** Empty if the file does not say. */
  readonly topic: string;
  readonly key: Content;
  readonly value: Content;
  readonly headers: Readonly<Record<string, Content>>;
}

export interface CapturedExchange {
  readonly method: string;
  /** Without its query. */
  readonly url: string;
  readonly body: string;
  readonly status: number;
  readonly response: string;
}

/** It holds no secret that a report would redact. */
export interface Capture {
  readonly file: string;
  /** Its first JSON value, which is a response if the file has the name of a host. */
  readonly first?: string;
  readonly records: readonly CapturedRecord[];
  readonly exchanges: readonly CapturedExchange[];
}

const mostEntries = 1_000;

/** Throws a UsageError that names the file and the line. */
export function readCapture(file: string): Capture {
  const secrets = new Secrets();
  try {
    const bytes = readDataFile(resolve(file), mostBytes);
    const text = textOfExport(bytes);
    if (isOneValue(text))
      return { file, records: [captured({ value: bytes }, '', secrets)], exchanges: [] };
    const lines = recordsOfText(text.replace(/^.*\t.*$/gm, ofConsoleConsumer)).slice(
      0,
      mostEntries,
    );
    const { entries } = fields(fields(JSON.parse(lines[0]!)).log);
    if (lines.length > 1 || !Array.isArray(entries)) {
      const isList = text.trimStart().startsWith('[') && lines[0]!.startsWith('{');
      const first = secrets.hideIn(isList ? `[${lines}]` : lines[0]!);
      return { file, first, records: lines.map((line) => recordOf(line, secrets)), exchanges: [] };
    }
    const exchanges = entries.slice(0, mostEntries).flatMap((one) => exchangeOf(one, secrets));
    if (exchanges.length === 0)
      throw new Error('it has no request with a 2xx response: capture one');
    return { file, records: [], exchanges };
  } catch (error) {
    throw new UsageError(`--sample ${file}: ${secrets.hideIn((error as Error).message)}`);
  }
}

/** With its print properties, a line has metadata, headers, key and value, separated by tabs. */
function ofConsoleConsumer(line: string): string {
  const parts = line.trimEnd().split('\t');
  const value = parts.pop()!;
  // JSON that is indented or aligned with tabs.
  if (!parts[0]?.trim() || /([{[,]|":)\s*$/.test(parts[0])) return line;
  const rest = parts.filter(
    (one) =>
      !/^((CreateTime|LogAppendTime|Partition|Offset|Epoch|Delivery):|NO_TIMESTAMP$)/.test(one),
  );
  // One column alone is taken for the key.
  const [key = 'null', pairs = ''] = rest.reverse();
  const headers = Object.fromEntries(
    [...pairs.matchAll(/(?:^|,)([\w.-]+):(.*?)(?=,[\w.-]+:|$)/g)].map(([, name, one]) => [
      name,
      one,
    ]),
  );
  return JSON.stringify({
    key: ['null', 'NO_HEADERS'].includes(key) ? null : key,
    value: value === 'null' ? null : value,
    headers,
  });
}

function recordOf(line: string, secrets: Secrets): CapturedRecord {
  const given = recordOfLine(line, false);
  const topic = given.value === line ? '' : string(fields(JSON.parse(line)).topic);
  return captured(given, topic, secrets);
}

function captured(given: LoadRecord, topic: string, secrets: Secrets): CapturedRecord {
  const { key, value, headers } = encodeRecord(given);
  const textOf = (bytes: Uint8Array | null, name = ''): Content => {
    const text = bytes && new TextDecoder().decode(bytes);
    if (!text) return text;
    if (isCredential(name)) return secrets.placeholder(text);
    if (!isBinary(text)) return secrets.hideIn(text);
    if (secrets.hideIn(text) !== text)
      throw new Error(
        'a binary record seems to hold a secret, which cannot be replaced: give it as JSON, with --schema',
      );
    return { latin1: Buffer.from(bytes).toString('latin1') };
  };
  return {
    topic,
    key: textOf(key),
    value: textOf(value),
    headers: Object.fromEntries(headers.map((one) => [one.key, textOf(one.value, one.key)])),
  };
}

/** Headers, cookies and the query are left out, because they hold the session of a real user. */
function exchangeOf(entry: unknown, secrets: Secrets): CapturedExchange[] {
  const { method, url, postData } = fields(fields(entry).request);
  const { status, content } = fields(fields(entry).response);
  if (!URL.canParse(string(url)) || method === 'OPTIONS' || !/^2\d\d$/.test(String(status)))
    return [];
  const [{ origin, pathname }, { text, encoding }] = [new URL(string(url)), fields(content)];
  const response = Buffer.from(string(text), encoding === 'base64' ? 'base64' : 'utf8').toString();
  return [
    {
      method: string(method).toUpperCase(),
      url: origin + secrets.hide('', pathname),
      body: secrets.hideIn(string(fields(postData).text)),
      status: Number(status),
      response: secrets.hideIn(response),
    },
  ];
}
