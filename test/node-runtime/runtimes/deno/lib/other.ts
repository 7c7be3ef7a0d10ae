export const greeting: string = await Promise.resolve('scoped hello');
