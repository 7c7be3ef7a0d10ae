import { extensions } from '../../../src/dependencies/postgres/engine/image.ts';
import { postgres } from '../../../src/postgres.ts';
import { codeList, type Parts } from './markdown.ts';

const { dependency } = postgres();

export const postgresParts = (): Parts => ({
  variables: codeList(Object.keys(dependency.env('db'))),
  extensions: codeList(extensions),
  notice: dependency.standIn!,
});
