const assert = require('node:assert');

assert.equal(require(process.env.SETTINGS).currency, 'EUR');
setInterval(() => {}, 1_000);
