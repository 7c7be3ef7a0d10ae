const value = await Promise.resolve('a module by its await');
console.log(value);
