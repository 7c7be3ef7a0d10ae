/**
 * Makes a class that also works without `new` and as `Parent.call(this)`, as Node's older classes
 * do. Packages inherit from them in both ways.
 */
export function callable<Instance, Values extends unknown[]>(
  name: string,
  Parent: abstract new (...values: never[]) => object,
  initialize: (instance: Instance, ...values: Values) => void,
  members: object,
): new (
  ...values: Values
) => Instance {
  function Class(this: unknown, ...values: Values): Instance {
    const instance = this instanceof Class ? this : Object.create(Class.prototype);
    initialize(instance, ...values);
    return instance;
  }
  Object.defineProperty(Class, 'name', { value: name });
  Object.setPrototypeOf(Class, Parent);
  Object.setPrototypeOf(Class.prototype, Parent.prototype);
  Object.defineProperties(Class.prototype, Object.getOwnPropertyDescriptors(members));
  return Class as never;
}
