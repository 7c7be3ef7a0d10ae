/** What the name of a command says about it. */

export const housekeeping =
  /^(AUTH|CLIENT|COMMAND|DISCARD|HELLO|INFO|MULTI|PING|QUIT|SELECT|UNWATCH)$/;

/** They start or end a stream of messages that respond to no command. */
export const subscribes = /^([PS]?(UN)?SUBSCRIBE|MONITOR)$/;

export const reads = new RegExp(
  `^(${[
    '[HM]?GET|HMGET|HGETALL|GET(RANGE|BIT)|SUBSTR|BIT(COUNT|POS)|PFCOUNT|.*_RO',
    'H?EXISTS|H?P?TTL|P?EXPIRETIME|TYPE|TOUCH|DBSIZE|RANDOMKEY|H?KEYS|HVALS|[HSZ]?SCAN',
    '(H?STR|[HLX])LEN|[SZ]CARD|LINDEX|LPOS|SMEMBERS|SM?ISMEMBER|[HSZ]RAND(FIELD|MEMBER)',
    '[SZ](DIFF|UNION|INTER(CARD)?)|[LXZ](REV)?RANGE(BYSCORE|BYLEX)?|Z(REV)?RANK|ZM?SCORE',
    'Z(LEX)?COUNT|GEO(POS|DIST|HASH|SEARCH)|XREAD|XPENDING|XINFO',
    'WATCH|TIME|PUBSUB|[PS]?(UN)?SUBSCRIBE|MONITOR',
  ].join('|')})$`,
);
