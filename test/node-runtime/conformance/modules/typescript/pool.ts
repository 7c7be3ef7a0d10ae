import library from './library.cjs';
import './using.ts';

console.log(Object.keys(library as object).join());
