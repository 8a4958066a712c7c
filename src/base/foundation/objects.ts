/**
 * Like `{ ...base, ...more }`, for objects that exist once per pod, node or workload. If a literal begins with a spread and
 * adds a field, Node.js 20 gives each result a hidden class of its own. That takes more memory than the object, and slows
 * down all code that reads it. `Object.assign` would turn a result with 20 fields into a hash table of four times the size.
 */
export function extend<Base extends object, More extends object>(base: Base, more: More): Base & More {
  return { __proto__: Object.prototype, ...base, ...more };
}
