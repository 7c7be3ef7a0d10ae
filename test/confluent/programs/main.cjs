/** Runs the case that the first argument names. */
const cases = {
  ...require('./settings.cjs'),
  ...require('./producer.cjs'),
  ...require('./consumer.cjs'),
  ...require('./groups.cjs'),
  ...require('./admin.cjs'),
  ...require('./promises.cjs'),
  ...require('./errors/producer.cjs'),
  ...require('./errors/transactions.cjs'),
  ...require('./errors/consumer.cjs'),
};

const [name] = process.argv.slice(2);
if (name === undefined) console.log(Object.keys(cases).join('\n'));
else cases[name](name).then(() => console.log('done'));
