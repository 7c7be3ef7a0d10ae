const { report } = require('ordeal/process');

const url = process.env.REDIS_URL;
const isIoredis = process.argv[2] === 'ioredis';
const cache = isIoredis ? new (require('ioredis'))(url) : require('redis').createClient({ url });
cache.on('error', () => {});
if (!isIoredis) cache.connect();
setInterval(async () => report('count', { count: await cache.incr('count') }), 1000);
