/** SaslHandshake: selects a mechanism. After version 0, tokens follow without request headers. */
import { arrayOf, defineApi, int16, noVersion, string } from '../schema.ts';

export const saslHandshakeApi = defineApi({
  key: 17,
  name: 'SaslHandshake',
  versions: [0, 1],
  flexibleFrom: noVersion,
  request: { mechanism: string() },
  response: {
    errorCode: int16(),
    mechanisms: arrayOf(string()),
  },
});
