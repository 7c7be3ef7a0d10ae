import { report } from 'ordeal/process';

export const write = ({ id }) => report('paid', { id });
