export { greeting as scoped } from 'greeting';
