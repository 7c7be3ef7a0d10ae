import library from '#library';
import './using.ts';

console.log(Object.keys(library as object).join());
