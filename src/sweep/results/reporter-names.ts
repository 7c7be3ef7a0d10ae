/** For the help: who only asks for that loads no reporter. */
export const reporterNames = [
  'default',
  'verbose',
  'dot',
  'json',
  'junit',
  'ctrf',
  'github',
  'html',
  'blob',
] as const;

export type ReporterName = (typeof reporterNames)[number];
