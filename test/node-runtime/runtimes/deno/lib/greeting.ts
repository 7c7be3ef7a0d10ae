export const greeting: string = 'hello';
export const isMain = import.meta.main;
