/** The examples for applications, as their page shows them. `kcat.sh` runs with the control door. */
import '../examples/kafkajs.test.ts';
