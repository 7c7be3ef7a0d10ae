import { welcome } from './welcome.ts';

export default welcome('respond-first', { RESPOND_FIRST: '1' });
